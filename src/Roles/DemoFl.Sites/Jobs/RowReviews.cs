using System.Collections.Concurrent;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Relay.Jobs;
using DemoFl.Rounds;

namespace DemoFl.Sites;

/// <summary>Finds the asks that depend on one party's rows: nearly the same training, repeated persons, and a twin dataset.</summary>
internal sealed class RowReviews(SiteSettings host, DatasetCatalog datasets, int party, DatasetPlaces places)
{
    /// <summary>The review of each open job of training or trees. Its data keeps it alive.</summary>
    private readonly ConcurrentDictionary<RunId, WeakReference<TrainingReview>> _reviews = new();
    private volatile CountedRows? _counted;

    /// <summary>Null unless the job trains on data that the node reads itself, and keeps a disclosure log of.</summary>
    public TrainingReview? Open(NodeDataset dataset, JobOffer offer)
    {
        foreach (var (run, _) in _reviews.Where(known => known.Key == offer.Run || !known.Value.TryGetTarget(out _)))
        {
            _reviews.TryRemove(run, out _);
        }

        bool makesModel = offer.Terms.HasWeights || offer.Declaration.ReadsEveryRow;
        if (!host.KeepsBook || !makesModel || dataset is not LocalDataset { IsStored: true } local)
        {
            return null;
        }

        var openPlace = () => places.Open(local, offer, places.CreateLog(local, offer))!;
        var review = new TrainingReview(local, party, host.MinRows, openPlace, offer);
        _reviews[offer.Run] = new(review);
        return review;
    }

    public TrainingReview? Of(JobOffer offer) =>
        _reviews.TryGetValue(offer.Run, out var known) && known.TryGetTarget(out var review) ? review : null;

    /// <summary>Null unless the job has an epsilon per row, and a person of the table has several rows.</summary>
    /// <exception cref="Node.UnreadTableException">The table must first be read, which takes too long for a join.</exception>
    public Section? GuaranteeOf(JobOffer offer, NodeDataset dataset)
    {
        string spec = host.Data.Specs[offer.Dataset ?? DataSettings.Unnamed];
        if (!host.KeepsBook || offer.Terms.Noise is null or { Unit: PrivacyUnit.Owner } || !Datasets.IsTable(spec))
        {
            return null;
        }

        var written = dataset.LastWrite();
        if (_counted is { } counted && counted.Run == offer.Run && counted.Written == written)
        {
            return counted.Section;
        }

        throw new Node.UnreadTableException(null, offer.Terms) { Work = Count };

        void Count(CancellationToken cancellation)
        {
            try
            {
                var source = places.Of(offer);
                var ask = RowGuarantee.AskFor(spec, source.Book, cancellation);
                var section = ask is null ? null : new Section(source.Place, ask) { IsOutdated = () => dataset.LastWrite() != written };
                _counted = new CountedRows(offer.Run, written, section);
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                throw Unreadable(e);
            }
        }
    }

    /// <summary>Null unless another dataset with largely the same rows has answered.</summary>
    public Section? TwinsOf(JobOffer offer)
    {
        bool hasNoAnswers = offer.Declaration == ProjectDeclaration.Proposal;
        if (!host.KeepsBook || hasNoAnswers || datasets.Find(offer.Dataset) is not LocalDataset { IsTable: true } table)
        {
            return null;
        }

        try
        {
            if (TwinDatasets.AskFor(table.TwinsOf(party)) is not { } ask)
            {
                return null;
            }

            // Level audited compares no exact answers on one table either.
            var source = places.Of(offer);
            return source.AsksOwner || offer.Terms.Noise is not null ? new Section(source.Place, ask) : null;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw Unreadable(e);
        }
    }

    private Node.NodeRefusedException Unreadable(Exception cause)
    {
        var holdup = Holdup.OfRecords(cause) ?? (FullDisk.Caused(cause) ? Holdup.DiskFault : Holdup.Unreadable);
        return holdup.ToException(host.NameOf(party), Refusals.Line(cause).TrimEnd('.'));
    }

    private sealed record CountedRows(RunId Run, DateTime? Written, Section? Section);
}
