-- A small application for the guide docs/audit.md. school-data.sql has its rows before school.log.
CREATE TABLE students (
  id bigserial PRIMARY KEY,
  email text NOT NULL UNIQUE,
  name text NOT NULL
);
CREATE TABLE courses (
  id bigserial PRIMARY KEY,
  title text NOT NULL,
  seats_left integer NOT NULL CHECK (seats_left >= 0)
);
CREATE TABLE enrollments (
  course_id bigint NOT NULL REFERENCES courses,
  student_id bigint NOT NULL REFERENCES students,
  PRIMARY KEY (course_id, student_id)
);
CREATE TABLE questions (
  id bigserial PRIMARY KEY,
  course_id bigint NOT NULL REFERENCES courses,
  body text NOT NULL
);
CREATE TABLE drafts (
  student_id bigint PRIMARY KEY REFERENCES students,
  body text NOT NULL
);
CREATE TABLE visits (
  path text NOT NULL,
  visited_at timestamptz NOT NULL DEFAULT now()
);
