/*M!999999\- enable the sandbox mode */
/*!40101 SET NAMES utf8mb4 */;
DROP TABLE IF EXISTS `posts`;
CREATE TABLE `posts` (
  `id` bigint unsigned NOT NULL AUTO_INCREMENT,
  `user_id` int(10) unsigned DEFAULT NULL COMMENT 'it\'s',
  `slug` varchar(191) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `state` enum('a','b') DEFAULT 'a', `flag` bit(1) DEFAULT b'0',
  `at` datetime(3) DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3),
  PRIMARY KEY (`id`), UNIQUE KEY `slug` (`slug`(20)), KEY `user` (`user_id`) USING BTREE,
  CONSTRAINT `author` FOREIGN KEY (`user_id`) REFERENCES `users` (`id`) ON DELETE SET NULL,
  CONSTRAINT `named` CHECK ((`slug` <> _utf8mb4''))
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
CREATE TABLE users (id int PRIMARY KEY, posts int unsigned NOT NULL DEFAULT '0');
ALTER TABLE users ADD name text AFTER id, CHANGE name title varchar(9), ADD INDEX (title);
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`root`@`localhost`*/ /*!50003 TRIGGER `count` AFTER INSERT ON `posts` FOR EACH ROW BEGIN
  IF NEW.slug = 'x' THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'no';
  ELSE INSERT INTO users (id, posts) VALUES (NEW.user_id, 1) ON DUPLICATE KEY UPDATE posts = posts + VALUES(posts);
  END IF;
END */;;
DELIMITER ;
/*!50001 CREATE ALGORITHM=UNDEFINED */ /*!50001 VIEW `v` AS select `posts`.`id` AS `id` from `posts` union all select 1 */;
