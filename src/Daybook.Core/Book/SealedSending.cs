using Daybook.Core.Features;

namespace Daybook;

/// <summary>Sends the command of a timer whose personal members are stored encrypted.</summary>
internal static class SealedSending
{
    public static async ValueTask<Outcome> SendAsync(
        BookClient client, string name, ReadOnlyMemory<byte> stored, CommandId id, CommandOptions? options,
        CancellationToken cancellationToken)
    {
        var model = client.Models.Now;
        var command = model.Names.Find(name).CommandType;
        var body = await SealedCommands.OpenAsync(model.Codec, stored, type => type == command, cancellationToken).ConfigureAwait(false);
        return await client.SendAsync(name, body, id, options, cancellationToken).ConfigureAwait(false);
    }
}
