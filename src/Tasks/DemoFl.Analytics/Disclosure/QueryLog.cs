using System.Collections.Immutable;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// One job's access to a dataset and its disclosure log. A refusal is a <see cref="NoAnswerException"/> with cause and remedy. Not
/// thread-safe.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="transient">Stands in if the dataset keeps no log. Digests of two readings are comparable only under the same one.</param>
internal sealed class QueryLog(OwnerTableSource source, OwnerBook? transient = null)
{
    private (string Group, TableQuery Query)? _recorded;
    private (Hash256 Statement, byte[] Signature)? _signed;

    /// <summary>Whether the owner has approved the question in spite of a rule.</summary>
    private bool _isWaived;

    public OwnerBook Book { get; } = source.KeepsBook ? OwnerBook.Open(source.Book) : transient ?? OwnerBook.Transient();

    /// <summary>The rules of level strict.</summary>
    public EarlierAnswers Earlier => field ??= new(source, Book);

    public StepLog Steps => new(source, Earlier);

    public EdgeLog Edges => new(source);

    public CountNoise Noise => new(Book.Key);

    /// <summary>The answer to a dry run. It carries the log's head, so that a rollback is also found before anybody answers.</summary>
    public BlankAnswer Blank => new() { Book = source.KeepsBook ? Book : null };

    /// <summary>An answer that the gate admits after <see cref="Record"/> or <see cref="RecordNoisy"/>, or with an exemption.</summary>
    public ExactAnswer Answer(long[] values, LogExemption exemption = LogExemption.None) =>
        source.KeepsBook ? new(values) { Book = Book, Exemption = exemption } : new(values) { Exemption = LogExemption.NoLog };

    /// <summary>Takes a snapshot of these fields, if the owner accepts how the schema reads them.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="text">The question, for the owner.</param>
    /// <param name="schema">The question's schema.</param>
    /// <param name="fields">The fields.</param>
    /// <param name="cancellation">Aborts reading.</param>
    public OwnerTable Read(RoundOrder order, string text, TableSchema schema, ImmutableArray<int> fields, CancellationToken cancellation)
    {
        Earlier.Schema = schema.ToJson();
        Book.CheckedGroup = Book.AdoptedGroup;
        using var rows = source.Open(schema, fields);
        if (source.KeepsBook)
        {
            bool asksOwner = source.AsksOwner && QueryLevels.Of(order) != Protection.Audited;
            new TableAdmission(source, order.Run, text).Admit(rows, fields, asksOwner, filter: null, cancellation);
        }

        rows.TrackPersons(source.Person);
        return OwnerTable.Read(rows, fields, source.Path, Book.Salt, row => row % source.Parts == source.Part, cancellation, UseKeys);

        void UseKeys(Action<ReadingPins> use)
        {
            if (source.KeepsBook)
            {
                ReadingPins.Update(Book, source.Book, use);
            }
        }
    }

    /// <summary>Answers a question's first dry run at level strict, or a round that a changed set of sites adds to it.</summary>
    public PartyAnswer Begin(SiteChangeRound round, TableQuery query, ulong noisyQuestion) =>
        new SiteChangeParty(source, this, round, query, noisyQuestion).Answer();

    /// <summary>The same signature at each call. Signing is randomised, and a short answer takes a signature in several rounds.</summary>
    public byte[] SignatureOf(IPartyNode node, Hash256 statement)
    {
        if (_signed?.Statement != statement)
        {
            _signed = (statement, node.Sign(statement));
        }

        return _signed.Value.Signature;
    }

    /// <summary>A dry run of <see cref="Record"/> and, given a digest, of <see cref="RecordNoisy"/>.</summary>
    public void Check(RoundOrder order, TableQuery? query, ulong? noisyQuestion = null) =>
        ExactGroup.Enter(() =>
        {
            if (query is not null && IsRestricted(query))
            {
                _isWaived |= Earlier.Check(order, query, noisyQuestion);
            }
            else
            {
                Book.Check(null, query is null ? noisyQuestion : null);
            }
        });

    /// <summary>Returns if the owner has approved a question that fails a rule, or need not be asked.</summary>
    public void RequireApproval(RoundOrder order, TableQuery query, string reason)
    {
        if (source.AsksOwner)
        {
            Earlier.RequireApproval(order, query, reason);
        }
    }

    /// <summary>Logs an exact answer before it leaves. Repeating the last call costs nothing.</summary>
    public void Record(RoundOrder order, TableQuery query)
    {
        var current = (ExactGroup.Of(order), query);
        if (_recorded == current || !source.KeepsBook)
        {
            return;
        }

        if (IsRestricted(query))
        {
            ExactGroup.Enter(() => Earlier.Record(order, query));
        }

        var question = EntryOf(order, query);
        ExactGroup.Enter(() => Book.EnterQuestion(question));
        _recorded = current;
    }

    /// <summary>Prepares the entry for a site's own figures, without holding on to the table. It has the pooled answer's sites.</summary>
    /// <returns>Makes the entry, and returns the log; null if the dataset has none.</returns>
    public Func<OwnerBook?> RecorderOfOwnFigures(RoundOrder order, TableQuery query)
    {
        var book = source.KeepsBook ? Book : null;
        var question = EntryOf(order, query with { Text = EarlierAnswers.BySite(query.Text) });
        return () =>
        {
            ExactGroup.Enter(() => book?.EnterQuestion(question));
            return book;
        };
    }

    private LoggedQuestion EntryOf(RoundOrder order, TableQuery query)
    {
        var names = QueryLevels.PartiesOf(order).ToDictionary(party => party, source.NameOfSite);
        string level = query.IsApproved ? "approved" : QueryLevels.NameOf(query.Level);
        var sketches = query.Subsets.Prepend(query.Rows).Select(rows => query.Table.SketchOf(query.Fields, rows));
        return new LoggedQuestion(
            order.Run.ToString(),
            source.Author,
            query.Text,
            level,
            query.MinRows,
            QueryLevels.PartiesOf(order),
            [.. sketches]
        )
        {
            SiteNames = names.Values.Any(name => name is not null) ? names : null,
        };
    }

    /// <summary>Logs an answer with sticky noise, by a digest of the question and its data.</summary>
    public void RecordNoisy(ulong question) => ExactGroup.Enter(() => Book.EnterNoised(question, _isWaived));

    private bool IsRestricted(TableQuery query) => source.KeepsBook && query.IsRestricted;
}
