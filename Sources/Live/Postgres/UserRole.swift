// The role that owns the user's schema and runs all of the user's SQL.
//
// It logs in with its own password and is a member of no other role, so SET ROLE and RESET ROLE lead nowhere. Under `exec` it has only
// pg_read_all_stats, and what `--admin-setup` grants. No function of Splitbrain is SECURITY DEFINER.
// Superusers search only `pg_catalog`, and read none of the user's tables.

/// The SQL that creates and confines the role.
enum UserRole {
  static let name: String = "splitbrain_user"

  /// Creates the role, after Splitbrain's own tables.
  static func creation(password: String) -> String {
    """
    CREATE ROLE \(name) LOGIN PASSWORD '\(password)';
    ALTER ROLE postgres SET search_path = pg_catalog;
    GRANT CREATE ON DATABASE postgres TO \(name);
    GRANT ALL ON SCHEMA public TO \(name);
    GRANT USAGE ON SCHEMA splitbrain TO \(name);
    GRANT SELECT, INSERT, UPDATE, DELETE ON splitbrain.registers, splitbrain.elements TO \(name);
    """
  }

  /// Refuses the role's DDL from now on, so that the journal's triggers and the result of `codeRunByApplyWorkers` cannot change.
  static let freezeSchema: String = """
    CREATE FUNCTION splitbrain.refuse_ddl() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$ BEGIN
      IF session_user = '\(name)' THEN
        RAISE insufficient_privilege USING MESSAGE = 'the schema cannot change during a live run';
      END IF;
    END $$;
    CREATE EVENT TRIGGER splitbrain_refuse_ddl ON ddl_command_start EXECUTE FUNCTION splitbrain.refuse_ddl();
    """

  /// For pglogical in a run with DDL: refuses any change after which `codeRunAfterDDL` finds something. The extension looks
  /// into its schema at every DROP, with the rights of the session.
  static func allowingDDL(isReplicated: Bool) -> String {
    """
    CREATE FUNCTION splitbrain.check_ddl() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $body$
    DECLARE code text := (SELECT * FROM (\(codeRunAfterDDL)) AS found LIMIT 1);
    BEGIN
      IF code IS NOT NULL THEN
        RAISE insufficient_privilege USING MESSAGE = code || ', which an apply worker would run as a superuser';
      END IF;
    END $body$;
    CREATE EVENT TRIGGER splitbrain_check_ddl ON ddl_command_end EXECUTE FUNCTION splitbrain.check_ddl();
    REVOKE EXECUTE ON ALL FUNCTIONS IN SCHEMA pglogical FROM PUBLIC;
    GRANT USAGE ON SCHEMA pglogical TO PUBLIC;
    \(isReplicated ? "GRANT EXECUTE ON FUNCTION pglogical.replicate_ddl_command, pglogical.replication_set_add_table, pglogical.replication_set_remove_table TO \(name);" : "")
    """
  }

  /// Selects a description of each object through which applying a change could run code of the user's choice.
  ///
  /// PostgreSQL's own apply workers switch to the table's owner, but pglogical's remain superusers. They evaluate constraints, indexes
  /// and generated columns, and fire the triggers that are enabled for replicas. The query finds:
  /// - every use of a function of the user's, except by a trigger, a view or another function;
  /// - triggers that fire on a replica, except the journal's;
  /// - constraints that call a function that is volatile, is not public, or runs a query. Indexes and generated columns can call
  ///   only immutable functions.
  static let codeRunByApplyWorkers: String = """
    SELECT pg_describe_object(d.classid, d.objid, d.objsubid) || ' calls ' || p.proname
    FROM pg_depend d JOIN pg_proc p ON d.refclassid = 'pg_proc'::regclass AND d.refobjid = p.oid
    WHERE p.proowner IN (SELECT oid FROM pg_roles WHERE NOT rolsuper)
      AND d.classid NOT IN ('pg_trigger'::regclass, 'pg_rewrite'::regclass, 'pg_proc'::regclass)
    UNION ALL
    SELECT pg_describe_object('pg_trigger'::regclass, oid, 0) || ' fires on replicas' FROM pg_trigger
    WHERE tgenabled IN ('A', 'R') AND (tgfoid IS DISTINCT FROM to_regprocedure('splitbrain.journal()') OR tgqual IS NOT NULL)
    UNION ALL
    SELECT pg_describe_object('pg_constraint'::regclass, c.oid, 0) || ' calls ' || p.proname
    FROM pg_constraint c, regexp_matches(c.conbin::text, 'funcid (\\d+)', 'g') call JOIN pg_proc p ON p.oid = call[1]::oid
    WHERE (p.provolatile = 'v' OR p.proacl IS NOT NULL OR p.proname ~ '_to_xml')
      AND NOT (p.pronamespace = 'splitbrain'::regnamespace AND p.prosqlbody IS NOT NULL)
    """

  /// The same for a run with DDL, in which a worker also evaluates the default of a column that it is not sent.
  static let codeRunAfterDDL: String = """
    \(codeRunByApplyWorkers)
    UNION ALL
    SELECT pg_describe_object('pg_attrdef'::regclass, a.oid, 0) || ' calls ' || p.proname
    FROM pg_attrdef a, regexp_matches(a.adbin::text, 'funcid (\\d+)', 'g') call JOIN pg_proc p ON p.oid = call[1]::oid
    WHERE (p.provolatile = 'v' OR p.proacl IS NOT NULL OR p.proname ~ '_to_xml') AND p.pronamespace <> 'splitbrain'::regnamespace
      AND p.proname !~ '^(nextval|random|clock_timestamp|gen_random_uuid|uuid_generate_v4)$'
    """
}
