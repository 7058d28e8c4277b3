// Reads objects as YAML from standard input and holds each against the schema that the Kubernetes API, or the Prometheus operator, has for its kind: values, what is required, and that
// there is such a field. Prints one line for each thing wrong, and a count.
"use strict";
const fs = require("node:fs");
const yaml = require("js-yaml");

const problems = [];

/** The same value, and beneath it every field that nobody has read, by its path. */
function watched(value, path, unread) {
  if (value === null || typeof value !== "object") return value;
  const fields = new Map(Object.keys(value).map(key => [key, `${path}/${key}`]));
  fields.forEach(place => unread.add(place));
  const inner = new Map(Object.entries(value).map(([key, item]) => [key, watched(item, fields.get(key), unread)]));
  return new Proxy(value, {
    get(target, key) {
      unread.delete(fields.get(key));
      return inner.has(key) ? inner.get(key) : target[key];
    },
  });
}

async function schemaOf({ apiVersion, kind }) {
  const library = apiVersion.startsWith("monitoring.coreos.com/") ? "@kubernetes-models/prometheus-operator" : "kubernetes-models";
  try {
    return (await import(`${library}/${apiVersion}/${kind}`))[kind];
  } catch (e) {
    if (["ERR_MODULE_NOT_FOUND", "ERR_PACKAGE_PATH_NOT_EXPORTED"].includes(e.code)) return null;
    throw e;
  }
}

async function check(object) {
  const complain = what => problems.push(`${object.kind} ${object.metadata?.name}: ${what}`);
  const Model = await schemaOf(object);
  if (!Model) return complain(`${object.apiVersion} has no such kind`);

  // A schema's code passes over fields that it does not know, and reads all others.
  const unread = new Set();
  try {
    Model.prototype.validate.call(watched(object, "", unread));
  } catch (e) {
    if (!e.errors) throw e;
    e.errors.forEach(error => complain(`${error.instancePath} ${error.message ?? `breaks ${error.keyword} ${JSON.stringify(error.params)}`}`));
  }
  for (const path of unread) {
    if (![...unread].some(other => path.startsWith(`${other}/`))) complain(`there is no field ${path}`);
  }
}

(async () => {
  const objects = yaml.loadAll(fs.readFileSync(0, "utf8"), null, { schema: yaml.JSON_SCHEMA });
  for (const object of objects) await check(object);
  problems.forEach(p => console.log(p));
  console.log(`${objects.length} objects, ${problems.length} problems`);
  process.exitCode = problems.length === 0 ? 0 : 1;
})();
