-- 200 rows for each unit of :scale.
INSERT INTO "Practice" SELECT 'pr' || i, 'Practice ' || i FROM generate_series(1, 2 * :scale) i;
INSERT INTO "Doctor" SELECT 'dr' || i, 'pr' || (i + 3) / 4, 'Doctor ' || i, i % 4 IN (1, 2) FROM generate_series(1, 8 * :scale) i;
INSERT INTO "Patient"
SELECT 'pa' || i, 'patient' || i || '@example.com', '{"language": "en"}', 0, timestamp '2024-01-01'
FROM generate_series(1, 40 * :scale) i;
INSERT INTO "Preference" SELECT 'pa' || i, 'reminder', 'email' FROM generate_series(1, 30 * :scale) i;
INSERT INTO "Appointment"
SELECT 'ap' || i, 'dr' || 1 + i % (8 * :scale), 'pa' || 1 + i % (40 * :scale),
  timestamp '2030-01-01' + i / (8 * :scale) * interval '1 day', timestamp '2030-01-01 00:30' + i / (8 * :scale) * interval '1 day'
FROM generate_series(1, 120 * :scale) i;
