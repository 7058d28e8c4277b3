"""Sums for a logistic regression of each variant. A site's folder has the PLINK files data.bed, data.bim, data.fam and data.cov."""
import numpy as np
import pandas as pd

import demofl

# Copies of the effect allele for each of PLINK's four codes, if it is the site's first allele, its second, or the variant is unusable.
COPIES = np.array([[2, np.nan, 1, 0], [0, np.nan, 1, 2], [np.nan] * 4])
COPIES_IN_BYTE = COPIES[:, np.arange(256)[:, None] >> [0, 2, 4, 6] & 3]


@demofl.summed
def newton(folder: str, variants: pd.DataFrame, covariates: list, beta: np.ndarray) -> dict:
    """``variants`` has the columns id, effect and other. ``beta`` has a row for each: the intercept, the covariates, the variant."""
    persons = pd.read_csv(f"{folder}/data.fam", sep=r"\s+", names=["FID", "IID", "father", "mother", "sex", "status"], dtype=str)
    recorded = pd.read_csv(f"{folder}/data.cov", sep=r"\s+", dtype=str).rename(columns={"#FID": "FID", "#IID": "IID"})
    values = persons[["FID", "IID"]].merge(recorded, how="left", validate="one_to_one")[covariates].astype(float).replace(-9, np.nan)
    is_complete = (persons["status"].isin(["1", "2"]) & values.notna().all(axis=1)).to_numpy()
    x = np.c_[np.ones(len(persons)), values.fillna(0)]
    products = np.column_stack([x[:, i] * x[:, j] for i, j in zip(*np.tril_indices(x.shape[1]))])

    bim = pd.read_csv(f"{folder}/data.bim", sep=r"\s+", names=["chromosome", "id", "cm", "position", "a1", "a2"], dtype=str)
    bed = np.memmap(f"{folder}/data.bed", np.uint8, "r", offset=3).reshape(len(bim), (len(persons) + 3) // 4)
    own = variants.merge(bim.reset_index().drop_duplicates("id", keep=False), how="left", on="id")
    is_same = (own["a2"] == own["other"]) & ((own["a1"] == own["effect"]) | own["a1"].isin(["0", "."]))
    is_swapped = (own["a2"] == own["effect"]) & ((own["a1"] == own["other"]) | own["a1"].isin(["0", "."]))
    coding = np.select([is_same, is_swapped], [0, 1], 2)
    rows = own["index"].fillna(0).to_numpy(int)

    sums = []
    for block in np.array_split(np.arange(len(rows)), 1 + len(rows) * len(x) // 100_000):
        g = COPIES_IN_BYTE[coding[block, None], bed[rows[block]]].reshape(len(block), 4 * bed.shape[1])[:, :len(x)]
        is_used = is_complete & ~np.isnan(g)
        g = np.where(is_used, g, 0)
        p = 1 / (1 + np.exp(-(beta[block, :-1] @ x.T + beta[block, -1:] * g)))
        r = is_used * ((persons["status"] == "2").to_numpy() - p)
        w = is_used * p * (1 - p)
        sums.append(np.c_[is_used.sum(axis=1), r @ x, (r * g).sum(axis=1), w @ products, (w * g) @ x, (w * g * g).sum(axis=1)])
    totals = dict(zip(["persons", "score", "information"], np.hsplit(np.vstack(sums), [1, 1 + beta.shape[1]])))
    return {**totals, "sites_without_persons": int(not is_complete.any()), "sites_without_variants": int((coding == 2).all())}
