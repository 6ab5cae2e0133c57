// `run --write-fix` writes the scenario with its first fix, and changes no input.

import TestSupport
import Testing

@Suite struct WriteFixTests {
  static let scenario = """
    # One account for each address.
    regions: [a]
    strategy: {preset: postgres-streaming}
    duration: 1s
    workload:
      kind: sql
      schema: users.sql
      transactions:
        - name: join
          params: {email: {choice: [ann, bob]}}
          sql: |  # as the ORM sends it
            SELECT count(*) AS known FROM users WHERE email = :email;
            IF :known = 0 THEN
              INSERT INTO users (email) VALUES (:email); -- create()
            END IF;
    invariants:
      - {name: once, sql: SELECT email FROM users GROUP BY email HAVING count(*) > 1}

    """
  static let index = "CREATE UNIQUE INDEX users_email_key ON users (email);"

  let folder: Workspace

  init() throws {
    folder = try Workspace([
      "s.yaml": Self.scenario,
      "users.sql": "CREATE TABLE users (id serial PRIMARY KEY, email text NOT NULL)",
    ])
  }

  @Test(.slow) func theFileBesideTheOriginalRetainsItsText() throws {
    #expect(try folder.run("splitbrain run s.yaml --write-fix fixed.yaml").status == 1)
    let expected = Self.scenario.replacing("users.sql", with: "[users.sql, \"\(Self.index)\"]")
      .replacing("(:email);", with: "(:email) ON CONFLICT (email) DO NOTHING;")
    #expect(try folder.run("cat fixed.yaml").output == expected)
    #expect(try folder.run("cat s.yaml").output == Self.scenario)
    #expect(try folder.run("splitbrain run fixed.yaml").status == 0)
  }

  @Test(.slow) func aFileInAnotherFolderIsComplete() throws {
    let result = try folder.run(
      "mkdir out; splitbrain run s.yaml --write-fix out/f.yaml; rm users.sql; splitbrain run out/f.yaml"
    )
    #expect(result.status == 0)
  }

  @Test(.slow) func withoutAFixNothingIsWritten() throws {
    let result = try folder.run(
      "splitbrain run s.yaml --set workload.isolation=serial --write-fix f.yaml && test ! -e f.yaml"
    )
    #expect(result.status == 0 && result.errors.contains("there is no fix"))
  }

  @Test(arguments: ["s.yaml", "users.sql", "f.yaml --seeds 2"])
  func anInputOrSeveralSeedsAreRefused(words: String) throws {
    #expect(try folder.run("splitbrain run s.yaml --write-fix \(words)").status == 64)
  }
}
