-- Synthetic tables with some columns of the OMOP Common Data Model. Each person has at least five rows.
-- Older and diabetic persons get the target drug more often, and have a higher risk. The drug raises it too.
SELECT setseed(%(seed)s);

CREATE TEMPORARY TABLE truth AS
SELECT *, random() < 1 / (1 + exp(0.5 - 0.03 * (1958 - born) - diabetic::int)) AS treated
FROM (
    SELECT id, 1935 + floor(random() * 50)::int AS born, random() < 0.5 AS female, random() < 0.25 AS diabetic,
        date '2016-01-01' + floor(random() * 1500)::int AS began
    FROM generate_series(1, %(persons)s) AS id
) AS drawn;

CREATE UNLOGGED TABLE person AS
SELECT id AS person_id, CASE WHEN female THEN 8532 ELSE 8507 END AS gender_concept_id, born AS year_of_birth FROM truth;

-- A tenth of the persons take neither drug at first, and the second prescription is of either.
CREATE UNLOGGED TABLE drug_exposure AS
SELECT 2 * id AS drug_exposure_id, id AS person_id,
    CASE WHEN random() < 0.1 THEN 1503297 WHEN treated THEN 1308216 ELSE 974166 END AS drug_concept_id, began AS drug_exposure_start_date
FROM truth
UNION ALL
SELECT 2 * id + 1, id, CASE WHEN treated <> (random() < 0.1) THEN 1308216 ELSE 974166 END, began + 30 + floor(random() * 400)::int
FROM truth;

-- An earlier diagnosis, one at any time, and the outcomes that follow the model.
CREATE UNLOGGED TABLE condition_occurrence AS
SELECT 3 * id AS condition_occurrence_id, id AS person_id, CASE WHEN diabetic THEN 201826 ELSE 320128 END AS condition_concept_id,
    began - floor(random() * 900)::int AS condition_start_date
FROM truth
UNION ALL
SELECT 3 * id + 1, id, CASE WHEN random() < 0.01 THEN 432791 WHEN random() < 0.03 THEN 201826 ELSE 320128 END,
    began - 900 + floor(random() * 1800)::int
FROM truth
UNION ALL
SELECT 3 * id + 2, id, 432791, began + 1 + floor(random() * 365)::int
FROM truth
WHERE random() < 1 / (1 + exp(3 - ln(1.5) * treated::int - 0.03 * (1958 - born) - 0.2 * female::int - 0.7 * diabetic::int));

ANALYZE;
