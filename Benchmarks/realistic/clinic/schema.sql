-- A clinic's appointments, in the form that Prisma's migrations give, with one constraint added by hand.
CREATE EXTENSION btree_gist;
CREATE TYPE "Status" AS ENUM ('BOOKED', 'ATTENDED', 'CANCELLED');
CREATE TABLE "Practice" ("id" text PRIMARY KEY, "name" text NOT NULL);
CREATE TABLE "Doctor" (
  "id" text PRIMARY KEY, "practiceId" text NOT NULL REFERENCES "Practice" ("id"), "name" text NOT NULL,
  "onCall" boolean NOT NULL DEFAULT false);
CREATE INDEX "Doctor_practiceId_idx" ON "Doctor" ("practiceId");
CREATE TABLE "Patient" (
  "id" text PRIMARY KEY, "email" text NOT NULL, "profile" jsonb NOT NULL DEFAULT '{}', "credit" integer NOT NULL DEFAULT 0,
  "updatedAt" timestamp(3) NOT NULL);
CREATE UNIQUE INDEX "Patient_email_key" ON "Patient" ("email");
CREATE TABLE "Appointment" (
  "id" text PRIMARY KEY, "doctorId" text NOT NULL REFERENCES "Doctor" ("id"),
  "patientId" text NOT NULL REFERENCES "Patient" ("id") ON DELETE CASCADE,
  "startsAt" timestamp(3) NOT NULL, "endsAt" timestamp(3) NOT NULL, "status" "Status" NOT NULL DEFAULT 'BOOKED',
  CONSTRAINT "Appointment_no_overlap" EXCLUDE USING gist ("doctorId" WITH =, tsrange("startsAt", "endsAt") WITH &&)
    WHERE ("status" <> 'CANCELLED'));
CREATE INDEX "Appointment_doctorId_startsAt_idx" ON "Appointment" ("doctorId", "startsAt");
CREATE INDEX "Appointment_patientId_idx" ON "Appointment" ("patientId");
CREATE TABLE "Refund" (
  "id" text PRIMARY KEY, "appointmentId" text NOT NULL REFERENCES "Appointment" ("id"), "amount" integer NOT NULL);
CREATE INDEX "Refund_appointmentId_idx" ON "Refund" ("appointmentId");
CREATE TABLE "Preference" (
  "patientId" text NOT NULL REFERENCES "Patient" ("id") ON DELETE CASCADE, "name" text NOT NULL, "value" text NOT NULL,
  PRIMARY KEY ("patientId", "name"));
