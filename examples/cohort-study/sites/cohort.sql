-- New users of either drug who have never had the outcome, counted by their covariates. The outcome counts within 365 days.
WITH first_use AS (
    SELECT DISTINCT ON (person_id) person_id, drug_concept_id, drug_exposure_start_date AS began
    FROM drug_exposure
    WHERE drug_concept_id IN (%(target)s, %(comparator)s)
    ORDER BY person_id, drug_exposure_start_date, drug_exposure_id
), first_diagnosis AS (
    SELECT person_id,
        min(condition_start_date) FILTER (WHERE condition_concept_id = %(outcome)s) AS outcome,
        min(condition_start_date) FILTER (WHERE condition_concept_id = %(confounder)s) AS confounder
    FROM condition_occurrence
    WHERE condition_concept_id IN (%(outcome)s, %(confounder)s)
    GROUP BY person_id
)
SELECT drug_concept_id = %(target)s AS treated,
    (date_part('year', began) - year_of_birth - 60) / 10 AS decades,
    gender_concept_id = 8532 AS female,
    coalesce(confounder <= began, false) AS confounded,
    count(*) AS persons,
    count(*) FILTER (WHERE outcome <= began + 365) AS events
FROM first_use JOIN person USING (person_id) LEFT JOIN first_diagnosis USING (person_id)
WHERE outcome IS NULL OR outcome > began
GROUP BY 1, 2, 3, 4
