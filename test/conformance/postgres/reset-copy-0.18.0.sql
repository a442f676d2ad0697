-- The output of pg_dump after a search of 0.18.0 was killed together with its guardian. Never regenerate it.
-- The storage options of its columns are left out, since they depend on the build of the server.
SELECT pg_catalog.set_config('search_path', '', false);
CREATE SCHEMA touchstone_reset;
CREATE TYPE public.size AS ENUM (
    'small'
);
CREATE FUNCTION touchstone_reset.protect() RETURNS trigger
    LANGUAGE plpgsql
    AS $$begin raise 'touchstone_reset holds the data that { reset: true } restores; leave that schema alone'; end$$;
CREATE TABLE public.item (
    id integer NOT NULL,
    price numeric,
    size public.size
);
CREATE SEQUENCE public.item_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.item_id_seq OWNED BY public.item.id;
CREATE TABLE touchstone_reset."16388_item" (
    id integer,
    price numeric,
    size text
);
CREATE TABLE touchstone_reset.catalog (
    version text
);
CREATE TABLE touchstone_reset.definitions (
    name text COLLATE pg_catalog."C",
    definition text COLLATE pg_catalog."C"
);
CREATE TABLE touchstone_reset.objects (
    type text,
    identity text
);
CREATE TABLE touchstone_reset.relations (
    id oid NOT NULL,
    name text,
    kind "char",
    version text,
    refill text
);
ALTER TABLE ONLY public.item ALTER COLUMN id SET DEFAULT nextval('public.item_id_seq'::regclass);
INSERT INTO public.item VALUES (2, 0.45, NULL);
INSERT INTO touchstone_reset."16388_item" VALUES (1, 19.99, 'small');
INSERT INTO touchstone_reset.catalog VALUES ('130 92876');
INSERT INTO touchstone_reset.definitions VALUES ('column public.item.size', 'public.size');
INSERT INTO touchstone_reset.definitions VALUES ('column public.item.price', 'numeric');
INSERT INTO touchstone_reset.definitions VALUES ('column public.item.id', 'integer');
INSERT INTO touchstone_reset.definitions VALUES ('column public.item.size', 'f   -');
INSERT INTO touchstone_reset.definitions VALUES ('column public.item.price', 'f   -');
INSERT INTO touchstone_reset.definitions VALUES ('column public.item.id', 't   - nextval(''public.item_id_seq''::regclass)');
INSERT INTO touchstone_reset.definitions VALUES ('table public.item', 'r p f f');
INSERT INTO touchstone_reset.definitions VALUES ('constraint item_pkey on public.item', 'PRIMARY KEY (id)');
INSERT INTO touchstone_reset.definitions VALUES ('type public.size', '- f {small}');
INSERT INTO touchstone_reset.objects VALUES ('table column', 'public.item.size');
INSERT INTO touchstone_reset.objects VALUES ('type', 'public.size');
INSERT INTO touchstone_reset.objects VALUES ('table', 'public.item');
INSERT INTO touchstone_reset.objects VALUES ('table column', 'public.item.price');
INSERT INTO touchstone_reset.objects VALUES ('table column', 'public.item.id');
INSERT INTO touchstone_reset.objects VALUES ('sequence', 'public.item_id_seq');
INSERT INTO touchstone_reset.objects VALUES ('table constraint', 'item_pkey on public.item');
INSERT INTO touchstone_reset.relations VALUES (16387, 'public.item_id_seq', 'S', '1, true', NULL);
INSERT INTO touchstone_reset.relations VALUES (16388, 'public.item', 'r', '1 736 8192', 'insert into public.item (id, price, size) overriding system value select id, price, size::public.size from touchstone_reset."16388_item"');
SELECT pg_catalog.setval('public.item_id_seq', 2, true);
ALTER TABLE ONLY public.item
    ADD CONSTRAINT item_pkey PRIMARY KEY (id);
ALTER TABLE ONLY touchstone_reset.relations
    ADD CONSTRAINT relations_pkey PRIMARY KEY (id);
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset."16388_item" FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.catalog FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.definitions FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.objects FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.relations FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
