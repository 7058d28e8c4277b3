"""The models, data and losses of a draw. They belong to the user: the federation and the reference both train them."""

import torch
from torch import nn

MODELS = ["plain", "batch-norm", "cumulative-norm", "dropout", "tied", "frozen", "local", "embedding"]
BATCH = 8
EPOCHS = 2
LR = 0.05
STEPS = 5
"""The number of steps in a draw that has steps."""
MAX_NORM = 0.5
"""The clipped norm of their gradients."""
DECAY = 0.8
"""The factor of the learning rate after each."""
_SIZES = {"equal": [16] * 6, "unequal": [9, 40, 16, 26, 12, 20], "missing-class": [16, 24, 16, 20, 16, 12]}


class Net(nn.Module):
    """An input row is four features, a category and the row's number. Training passes are logged, so that a reference can repeat them."""

    def __init__(self, kind):
        super().__init__()
        self.kind = kind
        self.log = None
        self.mask = None
        self.norm = nn.BatchNorm1d(4, momentum=0.1 if kind == "batch-norm" else None) if kind.endswith("norm") else nn.Identity()
        self.first = nn.Linear(4, 5)
        self.second = nn.Linear(5, 5)
        self.head = nn.Linear(5, 3)
        if kind == "tied":
            self.third = nn.Linear(5, 5)
            self.third.weight = self.second.weight
        if kind == "embedding":
            self.embedding = nn.Embedding(7, 5, padding_idx=0)
        self.first.requires_grad_(kind != "frozen")

    def forward(self, rows):
        hidden = self.first(self.norm(rows[:, :4]))
        if self.kind == "embedding":
            hidden = hidden + self.embedding(rows[:, 4].long())
        hidden = self.second(hidden.tanh()).tanh()
        mask = None
        if self.kind == "tied":
            hidden = self.third(hidden).tanh()
        if self.kind == "dropout" and self.training:
            mask = nn.functional.dropout(torch.ones_like(hidden), 0.3) if self.mask is None else torch.tensor(self.mask)
            hidden = hidden * mask
        if self.log is not None and self.training:
            self.log.append((rows[:, 5].long().tolist(), None if mask is None else mask.tolist()))
        return self.head(hidden)


def model_of(draw, kind=Net):
    with torch.random.fork_rng():
        torch.manual_seed(draw["seed"])
        return kind(draw["model"])


def loss_of(draw):
    return nn.CrossEntropyLoss(weight=weights_of(draw))


def weights_of(draw):
    return torch.tensor([1.0, 0.5, 4.0]) if draw["loss"] == "weighted" else None


def data_of(draw, party, held_out=False):
    """Features and labels. The features' variances are far below a batch norm's initial ones, and their means differ by party."""
    count = 3 + party if held_out else _SIZES[draw["parties"]][party]
    random = torch.Generator().manual_seed(1000 * draw["seed"] + 2 * party + held_out)
    labels = torch.arange(count) % (2 if draw["parties"] == "missing-class" and party == 0 else 3)
    features = torch.randn(count, 4, generator=random) * torch.tensor([0.3, 0.01, 1, 0.3]) + torch.tensor([0, 3, 0, party / 2])
    features[:, 0] += labels / 2
    return torch.cat([features, torch.randint(7, (count, 1), generator=random), torch.arange(count)[:, None]], dim=1), labels
