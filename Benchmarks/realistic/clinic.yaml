# A clinic's appointments as Prisma writes them: keys of text, an enum, upserts and an exclusion constraint.
name: clinic
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
duration: 20s
faults: [{at: 5s, for: 8s, isolate: eu-west-1}]
workload:
  kind: sql
  dialect: postgresql
  variables: {scale: 500}
  schema: clinic/schema.sql
  data: clinic/data.sql
  rate: 50/s
  clients-per-region: 20
  transactions:
    - name: calendar
      weight: 45
      params: {doctor: {from: Doctor.id}}
      sql: |
        SELECT a."id", a."startsAt", p."email" FROM "Appointment" a JOIN "Patient" p ON p."id" = a."patientId"
        WHERE a."doctorId" = :doctor AND a."status" = 'BOOKED' ORDER BY a."startsAt" LIMIT 10;
    - name: book
      weight: 25
      params: {id: uuid, doctor: {from: Doctor.id, distribution: zipf}, patient: {from: Patient.id}, slot: {range: [1, 200]}}
      sql: |
        INSERT INTO "Appointment" ("id", "doctorId", "patientId", "startsAt", "endsAt")
        VALUES (:id, :doctor, :patient, timestamp '2031-01-01' + :slot * interval '30 minutes',
          timestamp '2031-01-01 00:30' + :slot * interval '30 minutes');
        UPDATE "Patient" SET "updatedAt" = now() WHERE "id" = :patient;
    - name: cancel
      weight: 12
      params: {id: uuid, appointment: {from: Appointment.id, distribution: zipf}}
      sql: |
        UPDATE "Appointment" SET "status" = 'CANCELLED' WHERE "id" = :appointment AND "status" = 'BOOKED' RETURNING "patientId" AS payer;
        ABORT IF :payer IS NULL;
        INSERT INTO "Refund" VALUES (:id, :appointment, 40);
        UPDATE "Patient" SET "credit" = "credit" + 40 WHERE "id" = :payer;
    - name: set_reminder
      weight: 12
      params: {patient: {from: Patient.id}, channel: {choice: [email, sms]}}
      sql: |
        INSERT INTO "Preference" VALUES (:patient, 'reminder', :channel)
        ON CONFLICT ("patientId", "name") DO UPDATE SET "value" = excluded."value";
    - name: leave_duty
      weight: 6
      params: {doctor: {from: Doctor.id, distribution: zipf}}
      sql: |
        SELECT "practiceId" AS practice FROM "Doctor" WHERE "id" = :doctor;
        SELECT 1 FROM "Practice" WHERE "id" = :practice FOR UPDATE;
        SELECT count(*) AS others FROM "Doctor" WHERE "practiceId" = :practice AND "onCall" AND "id" <> :doctor;
        ABORT IF :others = 0;
        UPDATE "Doctor" SET "onCall" = false WHERE "id" = :doctor;
invariants:
  - {name: refunded once, sql: 'SELECT "appointmentId" FROM "Refund" GROUP BY "appointmentId" HAVING count(*) > 1'}
  - name: someone on call
    sql: SELECT p."id" FROM "Practice" p WHERE NOT EXISTS (SELECT 1 FROM "Doctor" d WHERE d."practiceId" = p."id" AND d."onCall")
requirements: {rto: 5m, rpo: 5s, steady-write-p99: 5s, survive: region}
failures: [region]
operator: {takes: 1m}
variants:
  - {name: primary, strategy: {preset: postgres-streaming}}
  - {name: crdt, strategy: {kind: crdt}}
  - {name: raft, strategy: {kind: raft, preferred: us-east-1}}
