-- The output of pg_dump for a database with a copy of 0.21.0, after an execution has changed it. Never regenerate it.
SELECT pg_catalog.set_config('search_path', '', false);
CREATE SCHEMA touchstone_reset;
CREATE FUNCTION touchstone_reset.protect() RETURNS trigger
    LANGUAGE plpgsql
    AS $$begin raise 'touchstone_reset holds the data that { reset: true } restores; leave that schema alone'; end$$;
CREATE TABLE public.item (
    id integer,
    price numeric DEFAULT 1
);
CREATE TABLE touchstone_reset."16385_item" (
    id integer,
    price numeric
);
CREATE TABLE touchstone_reset.catalog (
    version text
);
ALTER TABLE ONLY touchstone_reset.catalog REPLICA IDENTITY FULL;
CREATE TABLE touchstone_reset.format (
    number integer
);
CREATE TABLE touchstone_reset.parts (
    name text COLLATE pg_catalog."C",
    aspect text COLLATE pg_catalog."C",
    id oid,
    rank integer,
    statement text COLLATE pg_catalog."C",
    creation text COLLATE pg_catalog."C"
);
ALTER TABLE ONLY touchstone_reset.parts REPLICA IDENTITY FULL;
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
ALTER TABLE ONLY touchstone_reset.widths REPLICA IDENTITY FULL;
INSERT INTO public.item VALUES (2, 0.45);
INSERT INTO touchstone_reset."16385_item" VALUES (1, 19.99);
INSERT INTO touchstone_reset.catalog VALUES ('173 -437096562');
INSERT INTO touchstone_reset.format VALUES (4);
INSERT INTO touchstone_reset.parts VALUES ('schema public', '', 2200, 1, 'create schema public', 'create schema public');
INSERT INTO touchstone_reset.parts VALUES ('extension plpgsql', '', 13559, 1, 'create extension plpgsql schema pg_catalog version ''1.0''', NULL);
INSERT INTO touchstone_reset.parts VALUES ('table public.item', '', 16385, 5, 'create table public.item (id integer, price numeric) using heap', 'create table public.item (id integer, price numeric) using heap');
INSERT INTO touchstone_reset.parts VALUES ('table constraint item_id_key on public.item', '', 16392, 8, 'alter table public.item add constraint item_id_key UNIQUE (id)', 'alter table public.item add constraint item_id_key UNIQUE (id)');
INSERT INTO touchstone_reset.parts VALUES ('index public.by_price', '', 16393, 9, 'CREATE INDEX by_price ON public.item USING btree (price)', 'CREATE INDEX by_price ON public.item USING btree (price)');
INSERT INTO touchstone_reset.parts VALUES ('statistics object public.pairs', '', 16394, 10, 'CREATE STATISTICS public.pairs ON id, price FROM public.item; alter statistics public.pairs owner to postgres', 'CREATE STATISTICS public.pairs ON id, price FROM public.item; alter statistics public.pairs owner to postgres');
INSERT INTO touchstone_reset.parts VALUES ('publication changes', '', 16395, 10, 'create publication changes  with (publish = ''insert'', publish_via_partition_root = false); alter publication changes owner to postgres', 'create publication changes  with (publish = ''insert'', publish_via_partition_root = false); alter publication changes owner to postgres');
INSERT INTO touchstone_reset.parts VALUES ('publication relation public.item in publication changes', '', 16396, 10, 'alter publication changes add table only public.item', 'alter publication changes add table only public.item');
INSERT INTO touchstone_reset.parts VALUES ('table column public.item.price', '', 16385, 10, NULL, NULL);
INSERT INTO touchstone_reset.parts VALUES ('table column public.item.id', '', 16385, 10, NULL, NULL);
INSERT INTO touchstone_reset.parts VALUES ('table column public.item.price', 'default', 16385, 10, 'alter table only public.item alter price set default 1', 'alter table only public.item alter price set default 1');
INSERT INTO touchstone_reset.parts VALUES ('table public.item', 'owner', 16385, 10, 'alter table public.item owner to postgres', 'alter table public.item owner to postgres');
INSERT INTO touchstone_reset.parts VALUES ('schema public', 'owner', 2200, 10, 'alter schema public owner to pg_database_owner', 'alter schema public owner to pg_database_owner');
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege INSERT on table public.item for postgres f', 16385, 10, ' grant INSERT on table public.item to postgres', ' grant INSERT on table public.item to postgres');
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege SELECT on table public.item for postgres f', 16385, 10, ' grant SELECT on table public.item to postgres', ' grant SELECT on table public.item to postgres');
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege UPDATE on table public.item for postgres f', 16385, 10, ' grant UPDATE on table public.item to postgres', ' grant UPDATE on table public.item to postgres');
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege DELETE on table public.item for postgres f', 16385, 10, ' grant DELETE on table public.item to postgres', ' grant DELETE on table public.item to postgres');
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege TRUNCATE on table public.item for postgres f', 16385, 10, ' grant TRUNCATE on table public.item to postgres', ' grant TRUNCATE on table public.item to postgres');
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege REFERENCES on table public.item for postgres f', 16385, 10, ' grant REFERENCES on table public.item to postgres', ' grant REFERENCES on table public.item to postgres');
INSERT INTO touchstone_reset.parts VALUES ('table public.item', ' privilege TRIGGER on table public.item for postgres f', 16385, 10, ' grant TRIGGER on table public.item to postgres', ' grant TRIGGER on table public.item to postgres');
INSERT INTO touchstone_reset.parts VALUES ('schema public', ' privilege USAGE on schema public for pg_database_owner f', 2200, 10, ' grant USAGE on schema public to pg_database_owner', ' grant USAGE on schema public to pg_database_owner');
INSERT INTO touchstone_reset.parts VALUES ('schema public', ' privilege CREATE on schema public for pg_database_owner f', 2200, 10, ' grant CREATE on schema public to pg_database_owner', ' grant CREATE on schema public to pg_database_owner');
INSERT INTO touchstone_reset.parts VALUES ('schema public', ' privilege USAGE on schema public for public f', 2200, 10, ' grant USAGE on schema public to public', ' grant USAGE on schema public to public');
INSERT INTO touchstone_reset.parts VALUES ('schema public', 'comment', 2200, 10, 'comment on schema public is ''standard public schema''', 'comment on schema public is ''standard public schema''');
INSERT INTO touchstone_reset.relations VALUES (16385, 'public.item', 'r', '1 751 8192', 'insert into public.item (id, price) overriding system value select id, price from touchstone_reset."16385_item"');
INSERT INTO touchstone_reset.widths VALUES ('public.item', 2);
ALTER TABLE ONLY public.item
    ADD CONSTRAINT item_id_key UNIQUE (id);
ALTER TABLE ONLY touchstone_reset.relations
    ADD CONSTRAINT relations_pkey PRIMARY KEY (id);
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset."16385_item" FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.catalog FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.format FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.parts FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.relations FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
CREATE TRIGGER protect BEFORE DELETE OR TRUNCATE ON touchstone_reset.widths FOR EACH STATEMENT EXECUTE FUNCTION touchstone_reset.protect();
