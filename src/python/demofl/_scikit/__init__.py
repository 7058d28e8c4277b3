"""The parts of :class:`demofl.scikit.SklearnTrainer`."""
