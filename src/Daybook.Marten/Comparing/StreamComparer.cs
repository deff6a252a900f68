namespace Daybook.Marten;

/// <summary>Compares streams of a Marten store with the book, and adds those of the aggregate to a result.</summary>
/// <remarks>A stream need not name its aggregate. It also counts if the book has it in the category, or Marten has a document.</remarks>
internal sealed class StreamComparer<TState, TMarten>(
    IDaybook book, MartenStates<TMarten> marten, Func<string?, string, (string? Tenant, string Key)>? locate, MartenComparison result)
    where TState : class
    where TMarten : class
{
    public async Task CompareAsync(SourceStream stream, CancellationToken cancellationToken)
    {
        Aggregate<TState> folded;
        try
        {
            folded = await ReadAsync(stream, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException error) when (error.Code == ErrorCode.InvalidArgument)
        {
            await AddMissingAsync(stream, $"{error.Message} If the mapping file renames it, pass 'locate'.", cancellationToken)
                .ConfigureAwait(false);
            return;
        }
        catch (DaybookException error) when (!error.IsTransient && error.Code != ErrorCode.Closed)
        {
            result.Add(Difference(stream, MartenDifferenceKind.NotFolded, error.Message));
            return;
        }
        if (folded.Version.Value == 0)
            await AddMissingAsync(stream, $"The book has no stream '{folded.Stream}'{(stream.Tenant is null ? "" : " for the tenant")}. " +
                "Check \"streams\" in the mapping file, and import into a new book.", cancellationToken).ConfigureAwait(false);
        else if (stream.IsArchived && !marten.HasDocuments)
            result.AddArchived();
        else
            result.Add(await CompareStatesAsync(stream, folded.State, cancellationToken).ConfigureAwait(false));
    }

    private ValueTask<Aggregate<TState>> ReadAsync(SourceStream stream, CancellationToken cancellationToken)
    {
        var (tenant, key) = locate?.Invoke(stream.Tenant, stream.Key) ?? (stream.Tenant, stream.Key);
        var scope = tenant is null ? book : book.ForTenant(tenant);
        return scope.ReadAsync<TState>(key == stream.Key ? stream.Id : key, at: null, cancellationToken);
    }

    private async Task AddMissingAsync(SourceStream stream, string detail, CancellationToken cancellationToken)
    {
        var isOfAggregate = stream.Alias == marten.Alias
            || await marten.DocumentAsync(stream, cancellationToken).ConfigureAwait(false) is not null;
        if (isOfAggregate)
            result.Add(Difference(stream, MartenDifferenceKind.Missing, detail));
    }

    private async Task<MartenDifference?> CompareStatesAsync(SourceStream stream, TState? state, CancellationToken cancellationToken)
    {
        var document = await marten.DocumentAsync(stream, cancellationToken).ConfigureAwait(false);
        MartenDifference? found = null;
        try
        {
            var inBook = state is null ? null : marten.Serialize(state);
            if (document is not null && (found = CompareJson(stream, document, inBook)) is null)
                return null;
            var aggregated = await marten.AggregateAsync(stream, cancellationToken).ConfigureAwait(false);
            return CompareJson(stream, document is null ? aggregated : MemberDifferences.WithVersions(document, aggregated), inBook);
        }
        catch (Exception error) when (error is not OperationCanceledException && !DatabaseFailure.Is(error)) // the application's code ran
        {
            return found ?? Difference(stream, MartenDifferenceKind.NotCompared,
                $"Marten cannot aggregate the stream or serialize a state: {error.GetBaseException().Message}");
        }
    }

    private static MartenDifference? CompareJson(SourceStream stream, string? inMarten, string? inBook)
    {
        if (inMarten is null)
            return inBook is null ? null : Difference(stream, MartenDifferenceKind.Deleted,
                $"Marten has no '{typeof(TMarten)}' for it, but the book has a state. Handle the deleting event in the aggregate. If " +
                "Marten uses another class, pass that as the second type argument.");
        if (inBook is null)
            return Difference(stream, MartenDifferenceKind.Different, "Marten has a state, but the events create none in the book.");
        return MemberDifferences.Find(inMarten, inBook, typeof(TState), onlyCommon: typeof(TState) != typeof(TMarten)) switch
        {
            null => Difference(stream, MartenDifferenceKind.NotCompared,
                $"'{typeof(TState).Name}' and '{typeof(TMarten).Name}' have no member in common."),
            [] => null,
            var members => Difference(stream, MartenDifferenceKind.Different, string.Join("; ", members)),
        };
    }

    private static MartenDifference Difference(SourceStream stream, MartenDifferenceKind kind, string detail) =>
        new(stream.Tenant, stream.Key, kind, detail);
}
