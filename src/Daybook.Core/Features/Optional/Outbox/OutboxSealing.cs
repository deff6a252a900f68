namespace Daybook.Core.Features;

/// <summary>Completes the content of a row: it encrypts personal data, and names the book.</summary>
internal sealed class OutboxSealing(OutboxSite site)
{
    private readonly PlainTypes _plainTypes = new(site.Clock);
    private volatile object? _bookOfSilos;

    public async ValueTask<OutboxEntry> SealAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        if (site.Host is LocalBookHost waiting && OutboxBodies.HasPersonalData(site.Model, entry))
        {
            await waiting.StartBeforeHostAsync(cancellationToken).ConfigureAwait(false); // only a running book has keys
            return await OutboxSite.Of(waiting.Local, site.Name).Sealing.SealAsync(entry, cancellationToken).ConfigureAwait(false);
        }
        entry = await EncryptAsync(entry, cancellationToken).ConfigureAwait(false);
        return entry with { Book = site.Local?.Books.Own ?? _bookOfSilos as Guid? };
    }

    /// <summary>A client has no keys and may not see all marks, so it asks a silo, unless that has just found the type plain.</summary>
    private async ValueTask<OutboxEntry> EncryptAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        if (site.Local is null && _plainTypes.IsRecent(entry.Type))
            return entry;
        var encrypted = site.Local is { } local ? await local.SealAsync(entry, cancellationToken).ConfigureAwait(false)
            : site.Host is RemoteBookHost ? await SealOnSiloAsync(entry, cancellationToken).ConfigureAwait(false)
            : null;
        if (encrypted is null)
            _plainTypes.Note(entry.Type, site.Model);
        else
            _plainTypes.Remove(entry.Type);
        return encrypted is null ? entry : entry with { Body = encrypted.Body };
    }

    private async ValueTask<OutboxEntry?> SealOnSiloAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            var client = await site.Host.ConnectedAsync(cancellationToken).ConfigureAwait(false);
            var encrypted = await client.Partitions.QueryAsync(new SealQuery(site.Name, entry), cancellationToken).ConfigureAwait(false);
            _bookOfSilos ??= await AskForBookAsync(client, cancellationToken).ConfigureAwait(false);
            return encrypted;
        }
        catch (DaybookException e) when (e.IsTransient && _plainTypes.Contains(entry.Type))
        {
            return null; // an outage of the silos must not fail the application's transaction
        }
    }

    private static async ValueTask<Guid?> AskForBookAsync(BookClient client, CancellationToken cancellationToken)
    {
        try
        {
            return await client.Partitions.QueryAsync(new RowBookQuery(), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            return null; // the next command asks again
        }
    }
}
