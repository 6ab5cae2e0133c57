import SQLSyntax
import SchemaImport
import Testing

@Suite struct MigrationTests {
  @Test func postgresMigrationsReachTheFinalState() throws {
    let database = try Database(
      """
      CREATE TYPE "Role" AS ENUM ('USER', 'GUEST');
      CREATE TABLE "User" ("id" SERIAL NOT NULL, "role" "Role" NOT NULL DEFAULT 'USER',
        "age" INTEGER CHECK (age > 0), "old" TEXT CHECK (old ~ 'x'), "name" TEXT UNIQUE,
        CONSTRAINT "User_pkey" PRIMARY KEY ("id"));
      CREATE TABLE "Gone" ("id" TEXT PRIMARY KEY DEFAULT cuid());
      CREATE TABLE "Post" ("author" INTEGER REFERENCES "User" ON DELETE CASCADE,
        "gone" TEXT REFERENCES "Gone");
      CREATE UNIQUE INDEX "one" ON "Post"("author");
      CREATE TYPE "Role_new" AS ENUM ('USER');
      ALTER TABLE "User" ALTER COLUMN "role" TYPE "Role_new" USING ("role"::text::"Role_new");
      ALTER TYPE "Role" RENAME TO "Role_old";
      ALTER TYPE "Role_new" RENAME TO "Role";
      DROP TYPE "Role_old";
      ALTER TYPE "Role" ADD VALUE 'ADMIN';
      ALTER TYPE "Role" RENAME VALUE 'USER' TO 'MEMBER';
      ALTER TABLE "User" DROP COLUMN "old", DROP CONSTRAINT "User_name_key";
      ALTER TABLE "User" RENAME COLUMN "age" TO "years";
      ALTER TABLE "User" RENAME COLUMN "id" TO "key";
      ALTER TABLE "User" RENAME TO "Account";
      ALTER INDEX "one" RENAME TO "two";
      DROP INDEX "two";
      DROP TABLE "Gone" CASCADE;
      """)
    #expect(database.schema.omissions.isEmpty)
    database.run("INSERT INTO Account (name) VALUES ('a'), ('a')")
    #expect(database.rows("SELECT * FROM Account") == ["1|MEMBER|NULL|a", "2|MEMBER|NULL|a"])
    database.run("UPDATE Account SET role = 'ADMIN'")
    #expect(database.refuses("UPDATE Account SET role = 'GUEST'", "CHECK"))
    #expect(database.refuses("UPDATE Account SET years = 0", "CHECK"))
    database.run("INSERT INTO Post VALUES (1, 'x'), (1, 'y'); DELETE FROM Account")
    #expect(database.rows("SELECT count(*) FROM Post") == ["0"])
  }

  @Test func mysqlMigrationsReachTheFinalState() throws {
    let database = try Database(
      """
      CREATE TABLE `A` (`id` INTEGER NOT NULL, `x` VARCHAR(9) NULL, `y` INT, `z` INT,
        UNIQUE INDEX `A_x_key`(`x`), UNIQUE `yz` (y, z), PRIMARY KEY (`id`)
      ) DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;
      CREATE TABLE `B` (`a` INTEGER, `code` VARCHAR(9) PRIMARY KEY);
      ALTER TABLE `B` ADD CONSTRAINT `B_a_fkey` FOREIGN KEY (`a`) REFERENCES `A`(`id`);
      ALTER TABLE `b` DROP FOREIGN KEY `B_a_fkey`;
      DROP INDEX `A_x_key` ON `A`;
      ALTER TABLE `A` MODIFY `id` INTEGER NOT NULL AUTO_INCREMENT, DROP COLUMN `z`,
        CHANGE `x` `name` TEXT NOT NULL, ADD COLUMN `flag` BOOLEAN NOT NULL DEFAULT false AFTER `id`;
      RENAME TABLE `A` TO `C`;
      """)
    #expect(database.losses == ["collation code"])
    database.run("INSERT INTO C (name, y) VALUES ('a', 1), ('a', 2); INSERT INTO B VALUES (9, 'x')")
    #expect(database.rows("SELECT * FROM C") == ["1|0|a|1", "2|0|a|2"])
    #expect(database.refuses("INSERT INTO C (name, y) VALUES ('b', 1)", "UNIQUE"))
    #expect(database.refuses("INSERT INTO C (y) VALUES (3)", "NOT NULL"))
  }

  @Test(arguments: SQLDialect.allCases)
  func aFileCanEndWithoutASemicolon(dialect: SQLDialect) throws {
    let database = try Database(
      """
      CREATE TABLE t (a int, b int)
      CREATE TABLE u (a int);
      UPDATE t SET a = 1
      ALTER TABLE t
      DROP COLUMN b
      CREATE UNIQUE INDEX i ON t (a);
      """, dialect)
    #expect(database.refuses("INSERT INTO t VALUES (1), (1)", "UNIQUE"))
  }

  @Test func aFailedActionDoesNotLoseTheOthers() throws {
    let database = try Database(
      "CREATE TABLE t (a int); ALTER TABLE t DROP COLUMN b, ADD c int; ALTER TABLE u ADD c int")
    #expect(database.losses == ["statement drop column b", "statement alter table u add c int"])
    database.run("INSERT INTO t (a, c) VALUES (1, 2)")
  }
}
