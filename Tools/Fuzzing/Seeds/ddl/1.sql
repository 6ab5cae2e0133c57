\restrict abc
SET client_encoding = 'UTF8';
CREATE TYPE public.state AS ENUM ('new', 'paid');
CREATE DOMAIN public.cents AS integer DEFAULT 0 CONSTRAINT positive CHECK ((VALUE >= 0));
CREATE TABLE public.users (
    id bigint NOT NULL,
    email public.citext NOT NULL,
    token uuid DEFAULT public.uuid_generate_v4(),
    tags text[] DEFAULT ARRAY['a'::text, E'b\n'],
    kind character varying(8) DEFAULT 'a'::character varying COLLATE pg_catalog."C",
    seen timestamp(6) without time zone DEFAULT timezone('utc'::text, now()),
    size integer GENERATED ALWAYS AS (char_length(btrim((kind)::text))) STORED,
    CONSTRAINT kinds CHECK (((kind)::text = ANY ((ARRAY['a'::character varying, 'b'])::text[]))),
    CHECK (email ~ '@'), CHECK (kind !~~ 'x_%' AND num_nonnulls(token, seen) BETWEEN 1 AND 2)
);
CREATE SEQUENCE public.users_id_seq START WITH 1 INCREMENT BY 2 NO MINVALUE CACHE 1;
ALTER TABLE ONLY public.users ALTER COLUMN id SET DEFAULT nextval('public.users_id_seq'::regclass);
ALTER TABLE ONLY public.users ADD CONSTRAINT users_pkey PRIMARY KEY (id);
CREATE TABLE shop.orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, total cents, state state,
    user_id bigint REFERENCES users ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED,
    EXCLUDE USING gist (id WITH =), UNIQUE NULLS NOT DISTINCT (total));
CREATE UNIQUE INDEX by_email ON public.users USING btree (lower((email)::text) DESC) WHERE (seen IS NULL);
CREATE VIEW public.totals AS SELECT u.id, count(*) AS n, sum(o.total) / 2.0 AS half
   FROM (public.users u LEFT JOIN shop.orders o ON ((o.user_id = u.id))) GROUP BY u.id ORDER BY n DESC;
