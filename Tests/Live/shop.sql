-- A shop as pg_dump writes it. The server lacks its roles and one of its extensions.
\restrict key
SET transaction_timeout = 0;
SELECT pg_catalog.set_config('search_path', '', false);
CREATE EXTENSION IF NOT EXISTS pg_trgm WITH SCHEMA public;
CREATE EXTENSION IF NOT EXISTS absent WITH SCHEMA public;
CREATE SCHEMA sales AUTHORIZATION shop;
CREATE TYPE sales.state AS ENUM ('open', 'paid');
CREATE DOMAIN public.amount AS numeric(8,2) CHECK (VALUE >= 0);

CREATE TABLE public.stock (
    id serial PRIMARY KEY,
    name character varying(20) NOT NULL UNIQUE DEFERRABLE,
    price public.amount NOT NULL,
    available integer NOT NULL CHECK (available >= 0),
    tags text[] DEFAULT '{new,"a \"b\""}',
    token uuid DEFAULT gen_random_uuid()
);
ALTER TABLE public.stock OWNER TO shop;
CREATE INDEX ON public.stock USING gin (name public.gin_trgm_ops);

CREATE TABLE sales."Order" (
    id bigint GENERATED ALWAYS AS IDENTITY (START WITH 100 INCREMENT BY 10) PRIMARY KEY,
    item integer NOT NULL,
    "Quantity" smallint NOT NULL,
    price public.amount NOT NULL,
    total numeric(10,2) GENERATED ALWAYS AS (price * "Quantity") STORED,
    state sales.state DEFAULT 'open' NOT NULL,
    gift boolean DEFAULT false,
    placed timestamp with time zone DEFAULT now()
);
ALTER TABLE ONLY sales."Order" ADD CONSTRAINT item FOREIGN KEY (item) REFERENCES public.stock(id) DEFERRABLE;

CREATE TABLE public.events (what text, detail jsonb);

CREATE FUNCTION public.log_order() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO events VALUES (TG_OP, jsonb_build_object('order', NEW.id));
  RETURN NEW;
END $$;
CREATE CONSTRAINT TRIGGER log_order AFTER INSERT ON sales."Order" DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION public.log_order();
GRANT SELECT ON TABLE public.stock TO reporting;
\unrestrict key
