using DemoFl.Market;
using DemoFl.Marketplace.Members;
using DemoFl.Tables;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace DemoFl.Marketplace.Pages;

/// <summary>Uploading, previewing, sharing and withdrawing datasets.</summary>
internal sealed class DatasetRoutes(Member member, Uploads uploads)
{
    private const long MostFileBytes = 4L * 1024 * 1024 * 1024;
    private const int PreviewRows = 5;
    private const string ShownName = "Your file";

    public void Map(RouteGroupBuilder api)
    {
        api.MapPost("/tables/drafts", DescribeAsync)
            .WithSummary("Uploads a dataset's file and infers its columns. Nothing leaves this machine.");
        api.MapPost("/tables", ShareAsync).WithSummary("Shares a dataset: others see its columns.");
        api.MapPut("/tables/{table}/rules", (string table, RulesView rules, CancellationToken stop) =>
                member.ChangeAsync(table, Of(rules), stop, rules.Version)
            )
            .WithSummary("Changes a dataset's rules, and returns a sentence on each consent that was given under looser ones.");
        api.MapDelete("/tables/{table}", (string table, CancellationToken stop) => member.WithdrawAsync(table, stop))
            .WithSummary("Withdraws a dataset.");
        api.MapDelete("/tables/drafts/{draft}", (string draft) => File.Delete(uploads.PathOf(draft)))
            .WithSummary("Deletes an uploaded file that is not to be shared.");
        api.MapPost("/tables/drafts/{draft}/preview", Preview)
            .WithSummary("Reads an uploaded file through a schema and a mapping, and shows the listing that sharing would publish.");
    }

    private static OwnerRules Of(RulesView rules) =>
        new()
        {
            LeastPay = MemberRoutes.MoneyOf(rules.LeastPay),
            Purposes = [.. rules.Purposes.Select(p => p.Trim()).Where(p => p.Length > 0)],
            Buyers = [.. rules.Buyers.Select(b => new Account(b.Trim()))],
            AsksAlways = rules.AsksAlways,
        };

    private Task<DraftView> DescribeAsync(HttpContext http, string file, CancellationToken stop, string? @decimal = null)
    {
        var mark = @decimal switch
        {
            null or "" => DecimalMark.Unknown,
            "point" => DecimalMark.Point,
            "comma" => DecimalMark.Comma,
            _ => throw new InvalidDataException("The parameter decimal must be point or comma."),
        };
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MostFileBytes;
        return uploads.ReceiveAsync(http.Request.Body, file, Describe, stop);

        DraftView Describe(Uploads.Scratch upload)
        {
            var columns = TableDescription.Of(upload.Path, options: new TableOptions(Mark: mark)).Fields.Select(f => ViewOfMember.Of(f));
            var view = new DraftView(Path.GetFileName(upload.Path), Member.CountRows(upload.Path), [.. columns]);
            upload.IsKept = true;
            return view;
        }
    }

    private PreviewView Preview(string draft, PreviewRequest request)
    {
        var dataset = Open(draft, request);
        var check = dataset.Check;
        using var copy = uploads.Create(".csv");
        var table = dataset.Problems.Count > 0 ? null : dataset.TableAt(copy.Path, request.Name, new());
        string[] duplicates = table is { Duplicates: > 0 }
            ?
            [
                $"{table.Duplicates} of {table.Rows} rows duplicate others, and do not add to your weight in a sale. Check your export. "
                    + "If they are different cases, add a column that numbers them; you need not share it.",
            ]
            : [];
        ColumnView[] columns = [.. dataset.Usable.Select(f => ViewOfMember.Of(f))];
        string[] chosen = [.. dataset.Chosen.Select(f => f.Name)];
        string[][] rows = [.. dataset.Rows().Take(PreviewRows)];
        string[] notes =
        [
            .. check.Proposals.Select(p => $"{p.Field}: {p.What} ({p.Why.Replace(" on request", "", StringComparison.Ordinal)})."),
            .. check.Findings.Select(FormAdvice.Of).Except(dataset.Problems),
            .. check.Notes,
            .. duplicates,
            .. dataset.TickBoxes.Select(f => $"{f.Name} is read as a tick box: a blank means no."),
            .. check.NotLearned.Select(n => $"{n.Column} is not shared: {n.Reason}."),
        ];
        var published = table is null ? null : ViewOfMember.Of(table.Shown(), member);
        MappedField[] fields =
        [
            .. dataset.Sources.Select(read => new MappedField(read.Field.Name, read.Heading, read.Field.IsNumeric, read.Field.Levels)),
        ];
        return new PreviewView(columns, chosen, rows, dataset.Problems, notes, check.Mapping.ToJson(), published, dataset.Headings, fields);
    }

    private async Task<TableView> ShareAsync(ShareTableRequest request, CancellationToken stop)
    {
        using var copy = uploads.Create(".csv");
        var dataset = Open(request.Draft, new PreviewRequest(request.Name, request.Columns, request.Schema, request.Mapping));
        var table = await member.ShareAsync(dataset.TableAt(copy.Path, request.Name, Of(request.Rules)), copy.Path, stop);
        File.Delete(uploads.PathOf(request.Draft));
        return ViewOfMember.Of(table, member);
    }

    private DatasetDraft Open(string draft, PreviewRequest request)
    {
        string path = uploads.PathOf(draft);
        var schema = request.Schema is null ? null : ViewOfMember.SchemaOf(request.Schema);
        var mapping = request.Mapping is null ? null : MappingOf(request.Mapping);
        return Uploads.Read(path, ShownName, () => new DatasetDraft(path, schema, mapping, request.Columns));
    }

    private TableMapping MappingOf(string json)
    {
        using var file = uploads.Create(".json");
        File.WriteAllText(file.Path, json);
        return Uploads.Read(file.Path, "The mapping file", () => TableMapping.Read(file.Path));
    }
}
