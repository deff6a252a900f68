using Daybook.Core.Partition;
using Daybook.Reactions;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>Starts a book: builds its engine, attaches its features and opens its stores.</summary>
internal static partial class BookFactory
{
    /// <param name="plan">What the book is started with.</param>
    /// <param name="made">Receives the book before it is started. An exception prevents the start.</param>
    public static Book Start(BookPlan plan, Action<Book> made)
    {
        foreach (var warning in plan.Models.Now.Warnings.Texts)
            LogModelWarning(plan.Logger, warning);
        ListenToModel(plan);
        plan.Models.Changed += () => ListenToModel(plan);
        foreach (var category in plan.Map.Rule.Categories.Except(plan.Models.Now.Aggregates.Select(aggregate => aggregate.Category)))
            LogModelWarning(plan.Logger, $"The placement rule names the category '{category}', which no aggregate has.");
        var engine = new BookEngine(plan);
        var book = new Book(engine);
        EngineMemory.Attach(engine);
        book.Findings.Report("side effects", () => engine.Progress.Switch.IsOff && plan.HasSideEffects ? SideEffectSwitch.AreOff : null);
        book.Findings.Report("node", () => engine.Node.Serving.Finding);
        if (plan.Seams.ObservedAs is { } name)
            engine.Parts.Own(new BookGauges(name, () => book.Partitions, () => book.Projections.Status, engine.Router, plan.Account));
        (plan.ReadModels.Decoder as CodecDecoder)?.States?.Partitions = book.Client.Partitions;
        made(book);
        if (plan.Seams.IsChecked && !plan.Models.Now.Shapes.IsTrial)
            engine.Consumers.Abandoned.Start();
        foreach (var feature in plan.Seams.Features)
            feature.Attach(book, plan.Features);
        book.Start(engine.NewStart(BookChecks.StartChecks(book, engine)));
        engine.Parts.Own(engine.Node.Serving).Start();
        var jobs = engine.Parts.Own(plan.Jobs.NewScope());
        new EndedBook(engine.Storage, engine.Router, engine.Services.Ownership).Start(jobs);
        engine.Leaks.Start(jobs, engine.Router);
        new DerivedHealer(engine.Storage, engine.Router, engine.Services).Start(jobs);
        engine.Upgrade.Start(jobs);
        engine.Ids.Start(jobs);
        engine.Parts.Own(engine.Deploys).Start();
        engine.Progress.Start(plan.HasSideEffects);
        return book;
    }

    private static void ListenToModel(BookPlan plan)
    {
        var logger = plan.Logger;
        plan.Models.Now.Warnings.Later = finding => LogModelWarning(logger, finding);
    }

    [LoggerMessage(1202, LogLevel.Warning, "Possible mistake in the model: {Finding}")]
    private static partial void LogModelWarning(ILogger logger, string finding);
}
