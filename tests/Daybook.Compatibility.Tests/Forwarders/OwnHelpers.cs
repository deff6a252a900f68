using Daybook;

namespace Shop.Helpers;

internal static class OwnHelpers
{
    public static string Key(this StreamId stream) => $"own {stream.Value.Split('/', 2)[1]}";
}
