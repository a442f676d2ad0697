-- The output of pg_dump for a database with a copy of 0.20.0, after an execution has changed it. Never regenerate it.
SELECT pg_catalog.set_config('search_path', '', false);
CREATE SCHEMA touchstone_reset;
CREATE FUNCTION touchstone_reset.protect() RETURNS trigger
    LANGUAGE plpgsql
    AS $$begin raise 'touchstone_reset holds the data that { reset: true } restores; leave that schema alone'; end$$;
CREATE TABLE public.item (
    id integer,
    price numeric DEFAULT 1
);
CREATE TABLE touchstone_reset."16384_item" (
    id integer,
    price numeric
);
CREATE TABLE touchstone_reset.catalog (
    version text
);
CREATE TABLE touchstone_reset.format (
    number integer
);
CREATE TABLE touchstone_reset.parts (
    name text COLLATE pg_catalog."C",
    aspect text COLLATE pg_catalog."C",
    id oid,
    rank integer,
    statement text COLLATE pg_catalog."C",
    is_restorable boolean
);
CREATE TABLE touchstone_reset.relations (
    id oid NOT NULL,
    name text,
    kind "char",
    version text,
    refill text
);
CREATE TABLE touchstone_reset.widths (
    name text,
    width smallint
);
INSERT INTO public.item VALUES (2, 0.45);
INSERT INTO touchstone_reset."16384_item" VALUES (1, 19.99);
INSERT INTO touchstone_reset.catalog VALUES ('171 2271729474');
INSERT INTO touchstone_reset.format VALUES (3);
INSERT INTO touchstone_reset.parts VALUES ('schema public', '', 2200, 1, 'create schema public', true);
INSERT INTO touchstone_reset.parts VALUES ('extension plpgsql', '', 13559, 1, 'create extension plpgsql schema pg_catalog version ''1.0''', false);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', '', 16384, 5, 'create table public.item (id integer, price numeric) using heap', true);
INSERT INTO touchstone_reset.parts VALUES ('table constraint item_id_key on public.item', '', 16391, 8, 'alter table public.item add constraint item_id_key UNIQUE (id)', true);
INSERT INTO touchstone_reset.parts VALUES ('index public.by_price', '', 16392, 9, 'CREATE INDEX by_price ON public.item USING btree (price)', true);
INSERT INTO touchstone_reset.parts VALUES ('publication changes', '', 16393, 10, NULL, false);
INSERT INTO touchstone_reset.parts VALUES ('statistics object public.pairs', '', 16395, 10, NULL, false);
INSERT INTO touchstone_reset.parts VALUES ('table column public.item.id', '', 16384, 10, NULL, false);
INSERT INTO touchstone_reset.parts VALUES ('publication relation public.item in publication changes', '', 16394, 10, NULL, false);
INSERT INTO touchstone_reset.parts VALUES ('table column public.item.price', '', 16384, 10, NULL, false);
INSERT INTO touchstone_reset.parts VALUES ('table column public.item.price', 'default', 16384, 10, 'alter table only public.item alter price set default 1', true);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', 'owner', 16384, 10, 'alter table public.item owner to postgres', true);
INSERT INTO touchstone_reset.parts VALUES ('schema public', 'owner', 2200, 10, 'alter schema public owner to pg_database_owner', true);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege INSERT on table public.item for postgres f', 16384, 10, ' grant INSERT on table public.item to postgres', true);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege SELECT on table public.item for postgres f', 16384, 10, ' grant SELECT on table public.item to postgres', true);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege UPDATE on table public.item for postgres f', 16384, 10, ' grant UPDATE on table public.item to postgres', true);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege DELETE on table public.item for postgres f', 16384, 10, ' grant DELETE on table public.item to postgres', true);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege TRUNCATE on table public.item for postgres f', 16384, 10, ' grant TRUNCATE on table public.item to postgres', true);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege REFERENCES on table public.item for postgres f', 16384, 10, ' grant REFERENCES on table public.item to postgres', true);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege TRIGGER on table public.item for postgres f', 16384, 10, ' grant TRIGGER on table public.item to postgres', true);
INSERT INTO touchstone_reset.parts VALUES ('schema public', ' privilege USAGE on schema public for pg_database_owner f', 2200, 10, ' grant USAGE on schema public to pg_database_owner', true);
INSERT INTO touchstone_reset.parts VALUES ('schema public', ' privilege CREATE on schema public for pg_database_owner f', 2200, 10, ' grant CREATE on schema public to pg_database_owner', true);
INSERT INTO touchstone_reset.parts VALUES ('schema public', ' privilege USAGE on schema public for public f', 2200, 10, ' grant USAGE on schema public to public', true);
INSERT INTO touchstone_reset.parts VALUES ('schema public', 'comment', 2200, 10, 'comment on schema public is ''standard public schema''', true);
INSERT INTO touchstone_reset.relations VALUES (16384, 'public.item', 'r', '1 725 8192', 'insert into public.item (id, price) overriding system value select id, price from touchstone_reset."16384_item"');
INSERT INTO touchstone_reset.widths VALUES ('public.item', 2);
ALTER TABLE ONLY public.item
    ADD CONSTRAINT item_id_key UNIQUE (id);
ALTER TABLE ONLY touchstone_reset.relations
    ADD CONSTRAINT relations_pkey PRIMARY KEY (id);
CREATE STATISTICS public.pairs ON id, price FROM public.item;
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset."16384_item" FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.catalog FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.format FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.parts FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.relations FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.widths FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE PUBLICATION changes WITH (publish = 'insert');
ALTER PUBLICATION changes ADD TABLE ONLY public.item;
