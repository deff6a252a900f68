using System.Collections.Concurrent;
using System.Diagnostics;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>Counts the statements that name a schema, from Npgsql's traces.</summary>
internal sealed class Statements : IDisposable
{
    private readonly ConcurrentQueue<string> _texts = [];
    private readonly ActivityListener _listener;

    internal Statements(PostgresOptions options)
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Npgsql",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = activity =>
            {
                if (activity.GetTagItem("db.query.text") is string text && text.Contains(options.Schema, StringComparison.Ordinal))
                    _texts.Enqueue(text);
            },
        };
        ActivitySource.AddActivityListener(_listener);
    }

    internal int Count => _texts.Count;

    internal IEnumerable<string> Texts => _texts;

    public void Dispose() => _listener.Dispose();
}
