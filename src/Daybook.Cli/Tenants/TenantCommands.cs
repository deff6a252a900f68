using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Cli.Removals;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;
using Daybook.Scheduling;

namespace Daybook.Cli.Tenants;

/// <summary><c>daybook tenants</c>: lists, suspends, resumes and deletes tenants.</summary>
internal static class TenantCommands
{
    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(200);

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) => new("tenants", "List, suspend, resume and delete tenants.")
    {
        List(new ViewedPlace(variable)),
        Changing(new("suspend", "Make a tenant read-only: refuse its commands and hold its timers. Exits with 1 if a step is stuck."),
            new NodePlace(variable)),
        Changing(new("resume", "Let a suspended tenant accept commands again. Its overdue timers fire."), new NodePlace(variable)),
        Delete(new NodePlace(variable)),
    };

    private static Command List(ViewedPlace place)
    {
        var tenant = new Argument<string?>("tenant") { Description = "Only this tenant.", Arity = ArgumentArity.ZeroOrOne };
        var list = new Command("list", "List tenants, with the progress of suspensions and deletions. Exits with 1 if one is stuck.");
        list.Arguments.Add(tenant);
        var report = new Report<TenantStatus>(
            ("tenant", each => each.Name), ("state", each => each.State.ToString()), ("since", each => each.Since),
            ("step", each => each.Step is null ? null : $"{each.Step}, {each.Percent} %"), ("error", each => each.Error));
        report.AddTo(list);
        return list.Runs(place, async (book, words, token) =>
        {
            var tenants = await ListAsync(book, words.GetValue(tenant), token).ConfigureAwait(false);
            await report.WriteAsync(words, tenants, "No tenant has data in this book.").ConfigureAwait(false);
            return tenants.Any(each => each.Error is not null) ? 1 : 0;
        });
    }

    private static Command Delete(NodePlace node)
    {
        var confirmation = new Confirmation();
        var delete = new Command("delete", "Delete all data of a tenant, and close its name for good. Exits with 1 if a step is stuck.");
        delete.Options.Add(confirmation.Option);
        var force = ForceOption.Create();
        delete.Options.Add(force);
        return Changing(delete, node, async (book, words, tenant, token) =>
        {
            await confirmation.RequireAsync(words, $"The deletion of tenant '{tenant}'",
                $"This permanently deletes all events, documents, timers, dead letters and keys of '{tenant}'. Type its name to confirm:",
                tenant).ConfigureAwait(false);
            if (await book.DeleteTenantAsync(tenant, words.GetValue(force), token).ConfigureAwait(false) is { } report)
                await LineWriter.WriteLinesAsync(words.InvocationConfiguration.Output, report.Split('\n')).ConfigureAwait(false);
        });
    }

    private static Command Changing(
        Command command, NodePlace node, Func<BookOperations, ParseResult, string, CancellationToken, Task>? start = null)
    {
        var argument = new Argument<string>("tenant") { Description = "The name of the tenant." };
        command.Arguments.Add(argument);
        return command.Runs(node, async (book, words, token) =>
        {
            var tenant = words.GetRequiredValue(argument);
            await ListAsync(book, tenant, token).ConfigureAwait(false); // a wrong name fails before anything is asked
            await (start?.Invoke(book, words, tenant, token) ?? book.ChangeTenantAsync(command.Name, tenant, token)).ConfigureAwait(false);
            return await FollowAsync(book, tenant, words.InvocationConfiguration.Output, token).ConfigureAwait(false);
        });
    }

    /// <summary>Prints the progress until the work is done or stuck. The book continues if the tool is interrupted.</summary>
    private static async Task<int> FollowAsync(BookOperations book, string tenant, TextWriter output, CancellationToken cancellationToken)
    {
        for (string? shown = null; ;)
        {
            var status = (await ListAsync(book, tenant, cancellationToken).ConfigureAwait(false))[0];
            if (Describe(status) is var line && line != shown)
                await output.WriteLineAsync(shown = line).ConfigureAwait(false);
            if (status.Step is null || status.Error is not null)
                return status.Error is null ? 0 : 1;
            await Scheduler.ThreadPool.DelayAsync(s_look, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    private static string Describe(TenantStatus status) => status switch
    {
        { Error: { } error } => $"Tenant '{status.Name}' is stuck at the step '{status.Step}'. The book keeps trying. {error}",
        { Step: { } step } => $"{status.State} '{status.Name}': {step}, {status.Percent} %",
        { State: TenantState.Deleted } => $"Tenant '{status.Name}' is deleted. Earlier backups and exports still have its data.",
        { State: TenantState.Suspended } => $"Tenant '{status.Name}' is suspended. It can be read, and accepts no commands.",
        _ => $"Tenant '{status.Name}' is active.",
    };

    private static Task<IReadOnlyList<TenantStatus>> ListAsync(BookOperations book, string? tenant, CancellationToken cancellationToken) =>
        book.QueryAsync<IReadOnlyList<TenantStatus>>(cancellationToken, ("tenant", tenant));
}
