INSERT INTO students (email, name) VALUES
  ('s1@example.com', 'Student 1'), ('s2@example.com', 'Student 2'), ('s3@example.com', 'Student 3');
INSERT INTO courses (title, seats_left) VALUES ('Algebra', 30), ('Botany', 12);
INSERT INTO drafts VALUES (1, ''), (2, ''), (3, '');
