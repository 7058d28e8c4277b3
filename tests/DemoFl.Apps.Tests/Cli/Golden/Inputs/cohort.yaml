schema: schema.json
where: age >= 55
