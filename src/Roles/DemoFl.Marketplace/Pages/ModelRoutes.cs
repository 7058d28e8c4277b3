using System.Globalization;
using System.Text;
using DemoFl.Learning;
using DemoFl.Marketplace.Members;
using DemoFl.Tables;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace DemoFl.Marketplace.Pages;

/// <summary>Downloading a purchased model and scoring files with it.</summary>
internal sealed class ModelRoutes(Member member, Uploads uploads)
{
    private const int NotesShown = 5;

    public void Map(RouteGroupBuilder api)
    {
        api.MapGet("/orders/{sale}/model", View).WithSummary("A model that was bought.");
        api.MapGet("/orders/{sale}/model.csv", Coefficients).WithSummary("A purchased model's coefficients as CSV.");
        api.MapGet("/orders/{sale}/model.safetensors", ModelFile).WithSummary("A purchased model as a file for `demofl model`.");
        api.MapPost("/orders/{sale}/predictions", ScoreAsync).WithSummary("Scores an uploaded table. Nothing leaves this machine.");
    }

    private static ScoresView Score(TableModel model, string path, CancellationToken stop)
    {
        using var rows = SchemaRows.Open(path, model.Task.Schema);
        if (rows.Misfits.All is [_, ..] missing)
        {
            throw new InvalidDataException(
                $"{path}: {string.Join("; ", missing.Take(NotesShown))}. Add each column; its cells may be empty."
            );
        }

        rows.Warns = false;
        rows.CanBeMapped = false;
        rows.KeepsBlankRows = true;
        var text = new StringBuilder($"line,{FormulaGuard.Cell($"predicted {model.Task.Target.Name}")}\r\n");
        int count = 0;
        int labelled = 0;
        double squares = 0;
        foreach (var answer in model.Answer(rows, stop))
        {
            text.Append(CultureInfo.InvariantCulture, $"{answer.Line},{answer.Outputs.Span[0]}\r\n");
            count++;
            if (!double.IsNaN(answer.Target))
            {
                labelled++;
                squares += Math.Pow(answer.Outputs.Span[0] - answer.Target, 2);
            }
        }

        var notes = rows.Misfits.PredictionWarnings.Concat(rows.RowNotes()).Select(note => note.Text);
        return new ScoresView(count, labelled == 0 ? null : Math.Sqrt(squares / labelled), [.. notes], text.ToString());
    }

    private BoughtModel ModelOf(string sale)
    {
        var columns = member.Known(sale).Columns;
        if (member.Buyer.Find(sale) is not { Weights: { } weights } order)
        {
            throw new KeyNotFoundException();
        }

        var tickBoxes = new OfferedColumns(order.Listings ?? []).TickBoxesOf(columns);
        return new BoughtModel(columns, weights, order.Means, tickBoxes);
    }

    private ModelView View(string sale)
    {
        var model = ModelOf(sale);
        var known = member.Known(sale);
        double error = known.Agreed!.UsuallyOff(known.Facts.Found!.Last);
        var target = known.Target;
        var diagnostics = member.WarningsOf(known);
        return new ModelView(
            known.Request.Title,
            target.Name,
            target.Unit,
            error,
            model.Intercept,
            model.Inputs,
            target.Levels,
            known.Request.HasGuarantees,
            [.. diagnostics.WarningTexts()],
            diagnostics
        );
    }

    private IResult Coefficients(string sale)
    {
        var model = ModelOf(sale);
        var text = new StringBuilder("input,adds\r\n").Append(CultureInfo.InvariantCulture, $"(always),{model.Intercept:r}\r\n");
        foreach (var input in model.Inputs)
        {
            text.Append(CultureInfo.InvariantCulture, $"{FormulaGuard.Cell(input.Name)},{input.Adds:r}\r\n");
        }

        return Results.File(Encoding.UTF8.GetBytes(text.ToString()), "text/csv; charset=utf-8", "model.csv");
    }

    private IResult ModelFile(string sale) => Results.File(ModelOf(sale).ToSafetensors(), "application/octet-stream", "model.safetensors");

    private Task<ScoresView> ScoreAsync(HttpContext http, string sale, string file, CancellationToken stop)
    {
        var model = ModelOf(sale).Open();
        return uploads.ReceiveAsync(http.Request.Body, file, upload => Score(model, upload.Path, stop), stop);
    }
}
