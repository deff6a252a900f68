using System.Collections.Frozen;

namespace Daybook.Core.Model;

/// <summary>
/// Finds commands by the names of their types, for senders that have only bytes.
/// A name without its namespace is enough where no other command has it. So is a name with another namespace: the class has moved.
/// </summary>
internal sealed class CommandNames
{
    private readonly FrozenDictionary<string, CommandBinding> _bindings;
    private readonly FrozenDictionary<string, string> _shared;
    private readonly HashSet<string> _twins;
    private readonly KnownShapes? _known;

    /// <param name="bindings">The commands.</param>
    /// <param name="known">What the book has recorded. Null for the commands that a gateway serves: there a name with another namespace is
    /// unknown, and errors do not reveal which other commands the book has.</param>
    public CommandNames(IEnumerable<CommandBinding> bindings, KnownShapes? known = null)
    {
        _known = known;
        var byName = bindings.GroupBy(binding => CommandFingerprint.NameOf(binding.CommandType)).ToArray();
        _twins = [.. bindings.CountBy(binding => FullNameOf(binding.CommandType)).Where(same => same.Value > 1).Select(same => same.Key)];
        _bindings = byName.Where(same => same.Count() == 1).Select(same => KeyValuePair.Create(same.Key, same.First()))
            .Concat(bindings.Select(binding => KeyValuePair.Create(FullNameOf(binding.CommandType), binding)))
            .Where(named => !_twins.Contains(named.Key)).DistinctBy(named => named.Key).ToFrozenDictionary(StringComparer.Ordinal);
        _shared = byName.Where(same => same.Count() > 1)
            .ToFrozenDictionary(same => same.Key, same => string.Join("' or '", same.Select(binding => FullNameOf(binding.CommandType))),
                StringComparer.Ordinal);
    }

    /// <summary>The names that are those of one command.</summary>
    public IReadOnlyDictionary<string, CommandBinding> Known => _bindings;

    /// <summary>The name that no other command can have, free of assemblies and their versions.</summary>
    public static string FullNameOf(Type command) => command.ToString();

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: there is none, or several;
    /// the message names the nearest.</exception>
    public CommandBinding Find(string name)
    {
        if (_bindings.TryGetValue(name, out var binding))
            return binding;
        if (_twins.Contains(name))
            throw new DaybookException(ErrorCode.UnknownType,
                $"Commands of several assemblies have the full name '{name}'. Rename one, or move it to another namespace.");
        // A command that had a namesake may have been removed, and must not go to the other one.
        if (_known?.HadNamesake(name) == false
            && _bindings.TryGetValue(name[(name.AsSpan().LastIndexOfAny('.', '+') + 1)..], out binding))
            return binding;
        if (_shared.TryGetValue(name, out var full))
            throw new DaybookException(ErrorCode.UnknownType, $"Several commands are called '{name}'; send '{full}'.");
        var nearest = NameDistance.Nearest(name, _bindings.Keys);
        throw new DaybookException(ErrorCode.UnknownType,
            (_known is null ? "No command is served under the name " : "No handler is registered for commands of the name ") +
            $"'{name}'{(nearest is null ? "" : $"; the nearest known name is '{nearest}'")}.");
    }
}
