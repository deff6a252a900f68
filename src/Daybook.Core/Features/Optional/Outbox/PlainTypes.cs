using System.Collections.Concurrent;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The command types in which the book encrypts nothing. A release can add marks, so that is trusted only briefly.</summary>
internal sealed class PlainTypes(TimeProvider clock)
{
    private static readonly TimeSpan s_lifetime = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, long> _notedAt = new();

    public bool Contains(string type) => _notedAt.ContainsKey(type);

    public bool IsRecent(string type) => _notedAt.TryGetValue(type, out var at) && clock.GetElapsedTime(at) < s_lifetime;

    public void Remove(string type) => _notedAt.TryRemove(type, out _);

    /// <exception cref="DaybookException">This process sees personal data in the type.</exception>
    public void Note(string type, BookModel model)
    {
        if (IsRecent(type))
            return;
        if (HasMark(model.Names.Find(type)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The command '{type}' has [PersonalData] that the book would not encrypt, so it was not queued. Deploy the mark to " +
                "the silos before their clients, call UseSubjectKeys, and check the warnings that the book logs when it opens.");
        _notedAt[type] = clock.GetTimestamp();
    }

    /// <summary>Members that name aggregates are never encrypted.</summary>
    private static bool HasMark(CommandBinding binding)
    {
        if (!TypeReflection.IsSupported)
            return false;
        return PropertyMarks.ByName<PersonalDataAttribute>(binding.CommandType)
            .Any(mark => !binding.KeyProperties.Contains(mark.Name, StringComparer.OrdinalIgnoreCase));
    }
}
