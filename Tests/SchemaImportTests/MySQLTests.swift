import SchemaImport
import Testing

@Suite struct MySQLTests {
  static let dump: String = #"""
    /*M!999999\- enable the sandbox mode */
    /*!40101 SET NAMES utf8mb4 */;
    DROP TABLE IF EXISTS `posts`;
    CREATE TABLE `posts` (
      `id` bigint unsigned NOT NULL AUTO_INCREMENT,
      `user_id` int(10) unsigned DEFAULT NULL COMMENT 'it\'s; fine',
      `slug` varchar(191) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
      `state` enum('draft','live') NOT NULL DEFAULT 'draft',
      `likes` int unsigned NOT NULL DEFAULT '0',
      `at` datetime(3) DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3),
      PRIMARY KEY (`id`),
      UNIQUE KEY `slug` (`slug`(20)),
      KEY `lookup` (`user_id`) USING BTREE,
      FULLTEXT KEY `words` (`slug`),
      CONSTRAINT `author` FOREIGN KEY (`user_id`) REFERENCES `users` (`id`) ON DELETE SET NULL,
      CONSTRAINT `named` CHECK ((`slug` <> _utf8mb4''))
    ) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;
    DROP TABLE IF EXISTS `users`;
    CREATE TABLE `users` (
      `id` int unsigned NOT NULL, `email` varchar(99), `posts` int NOT NULL DEFAULT 0,
      PRIMARY KEY (`id`), UNIQUE KEY `email` (`email`), KEY `lookup` (`posts`)
    ) ENGINE=InnoDB;
    DELIMITER ;;
    /*!50003 CREATE*/ /*!50017 DEFINER=`root`@`%`*/ /*!50003 TRIGGER `counter` AFTER INSERT ON `posts`
    FOR EACH ROW BEGIN
      IF NEW.slug = 'spam' THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'no spam'; END IF;
      UPDATE users SET posts = posts + 1 WHERE id = NEW.user_id;
    END */;;
    DELIMITER ;
    /*!50001 CREATE ALGORITHM=UNDEFINED */ /*!50013 DEFINER=`root`@`%` SQL SECURITY DEFINER */
    /*!50001 VIEW `a` AS select `b`.`n` AS `n` from `b` */;
    /*!50001 CREATE VIEW `b` AS select count(0) AS `n` from `posts` */;
    """#

  @Test func constraintsAreEnforced() throws {
    let database = try Database(Self.dump)
    #expect(database.losses == ["default at", "unique slug"])
    database.run("INSERT INTO users (id, email) VALUES (-1, 'a')")
    #expect(database.refuses("INSERT INTO users (id, email) VALUES (2, 'A')", "UNIQUE"))
    database.run("INSERT INTO posts (user_id, slug) VALUES (-1, 'x'), (-1, 'X')")
    #expect(database.refuses("INSERT INTO posts (slug) VALUES ('x')", "UNIQUE"))
    #expect(database.refuses("INSERT INTO posts (slug) VALUES ('')", "named"))
    #expect(database.refuses("INSERT INTO posts (likes) VALUES (-1)", "CHECK"))
    #expect(database.refuses("INSERT INTO posts (state) VALUES ('gone')", "CHECK"))
    database.run("DELETE FROM users")
    #expect(database.rows("SELECT DISTINCT user_id FROM posts") == ["NULL"])
  }

  @Test func triggersAndViewsWork() throws {
    let database = try Database(Self.dump)
    database.run("INSERT INTO users (id) VALUES (1); INSERT INTO posts (user_id) VALUES (1), (1)")
    #expect(database.refuses("INSERT INTO posts (slug) VALUES ('spam')", "no spam"))
    #expect(database.rows("SELECT posts, n FROM users, a") == ["2|2"])
  }

  @Test func aTriggerNeedsNoDelimiter() throws {
    let database = try Database(
      """
      CREATE TABLE t (k int) ENGINE=InnoDB;
      CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW BEGIN
        IF NEW.k > 0 THEN
          INSERT INTO n VALUES (NEW.k, 1) ON DUPLICATE KEY UPDATE total = total + VALUES(total);
        END IF;
      END;
      CREATE TABLE n (k int PRIMARY KEY, total int);
      CREATE TRIGGER h BEFORE INSERT ON t FOR EACH ROW SET NEW.k = 1;
      CREATE TRIGGER i AFTER DELETE ON t FOR EACH ROW UPDATE n SET k = k + 1, total = k;
      """)
    #expect(database.losses == ["trigger h", "trigger i"])
    database.run("INSERT INTO t VALUES (0), (3), (3)")
    #expect(database.rows("SELECT * FROM n") == ["3|2"])
  }
}
