using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Finds the aggregates without which a waiting command is rejected.</summary>
internal static class TimerTargets
{
    private static readonly CommandId s_trial = CommandId.From("daybook.removal", "trial");

    public static IEnumerable<StreamId> NeededBy(WriteRequest request) =>
        (request.All ?? [request.First]).Where((target, index) => index == 0 || target.Required).Select(target => target.Stream);

    /// <summary>The same for the stored command of a timer. It needs no keys, since no encrypted member names an aggregate.</summary>
    /// <returns>None if this release cannot read the command.</returns>
    public static IEnumerable<StreamId> NeededBy(BookModel model, string type, byte[] body, TenantScope scope)
    {
        try
        {
            var binding = model.Names.Find(type);
            var json = ShapeStamp.Remove(body);
            if (SealedBody.Is(json))
                json = MemberCipher.Erase(model.Codec.Personal.Values?.Commands.GetValueOrDefault(binding.CommandType), json).ToArray();
            var stamped = ShapeStamp.OrFirst(ShapeStamp.Add(json, ShapeStamp.Of(body)));
            return NeededBy(binding.Accept(new CommandBody(stamped, model.Codec.Serializer)).Unprepared(s_trial, scope));
        }
        catch (Exception e) when (e is not OutOfMemoryException) // the application's code may throw anything
        {
            return [];
        }
    }
}
