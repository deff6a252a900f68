namespace Daybook.Core.Log;

internal sealed partial record StoredBook
{
    /// <summary>Makes the checks of <see cref="DeleteAsync"/>, and counts what it would delete. Writes nothing.</summary>
    /// <returns>Also the number of ledgers that have the book's name but stay, and the book's prefix in its under-store.</returns>
    public async ValueTask<(Guid Id, string State, int Ledgers, int Records, int OtherLedgers, string? UnderRoot)> PlanDeletionAsync(
        Guid? id, string? ledgerName, CancellationToken cancellationToken)
    {
        var deletion = new BookDeletion(this, ledgerName);
        var survey = await deletion.SurveyAsync(id, cancellationToken).ConfigureAwait(false);
        var records = await deletion.ListRecordsAsync(cancellationToken).ConfigureAwait(false);
        var under = await new OffloadedLedgers(Coordinator).ReadRootAsync(cancellationToken).ConfigureAwait(false);
        var owned = survey.Ledgers.OwnedBy(survey.Id).Count;
        return (survey.Id, survey.State, owned, records.Count, survey.Ledgers.Count - owned, under?.Root);
    }

    /// <summary>Runs a <see cref="BookDeletion"/>.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.OtherBook"/> or <see cref="ErrorCode.AlreadyInUse"/>: nothing was deleted.
    /// After a failure of the store, call it again.</exception>
    public ValueTask DeleteAsync(Guid id, string? ledgerName, CancellationToken cancellationToken) =>
        new BookDeletion(this, ledgerName).RunAsync(id, cancellationToken);
}
