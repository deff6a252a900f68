using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Diagnostics;

namespace Daybook.Core.Model;

/// <summary>
/// Applies the conventions of Wolverine to one handler, and finds those that would have no effect; see docs/reference/marten.md.
/// </summary>
/// <param name="binding">The handler.</param>
/// <param name="handler">Its method.</param>
/// <param name="report">Receives each finding as a sentence with its remedy.</param>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Kept)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Kept)]
[UnconditionalSuppressMessage("Trimming", "IL2080", Justification = Kept)]
internal sealed class HandlerConventions(CommandBinding binding, MethodInfo handler, Action<string> report)
{
    private const string Kept = "Generated models keep the public methods of handlers' classes, and the properties of commands.";
    private const BindingFlags Public = BindingFlags.Public | BindingFlags.Static | BindingFlags.Instance | BindingFlags.FlattenHierarchy;

    private static readonly string[] s_hooks =
        ["Validate", "Before", "Load", "After", "PostProcess", "AfterCommit", "Finally", "OnException", "Consume", "Consumes", "Handles"];

    /// <summary>Without arguments, these ask for what Daybook does anyway.</summary>
    private static readonly string[] s_harmless =
    [
        "AggregateHandler", "ConsistentAggregateHandler", "WolverineHandler", "Transactional", "Aggregate", "WriteAggregate",
        "ReadAggregate", "ConsistentAggregate",
    ];

    private readonly Type _declarer = handler.DeclaringType!;
    private readonly PropertyInfo[] _properties = binding.CommandType.GetProperties(BindingFlags.Public | BindingFlags.Instance);

    private string Name => $"{_declarer.Name}.Handle({binding.CommandType.Name})";

    /// <summary>Wolverine's attributes on the handler, its parameters and its class.</summary>
    private IEnumerable<CustomAttributeData> Marks => ForeignMarks.In(handler.GetParameters().SelectMany(each => each.CustomAttributes)
        .Concat(handler.CustomAttributes).Concat(_declarer.CustomAttributes));

    /// <summary>The method of a handler that a generated model has registered; null if it is not found.</summary>
    public static MethodInfo? Find(CommandBinding binding, Type declarer) => HandlersOf(declarer)
        .Where(method => method.GetParameters()[0].ParameterType == binding.CommandType)
        .OrderByDescending(method => method.ReturnType.Namespace == nameof(Daybook)).FirstOrDefault();

    public void Apply()
    {
        binding.Validations = [];
        binding.ValidatedBy = [];
        foreach (var method in _declarer.GetMethods(Public).Where(IsHook).OrderBy(method => method.Name, StringComparer.Ordinal))
            AddHook(method);
        if (TypeReflection.IsSupported)
            CheckUncalled();
        CheckMarks();
        foreach (var parameter in handler.GetParameters().Skip(1).Where(IsKeyedByName))
            CheckKey(parameter);
        AddVersionCheck();
    }

    private static IEnumerable<MethodInfo> HandlersOf(Type declarer) =>
        declarer.GetMethods(Public).Where(method => method is { Name: "Handle", IsStatic: true } && method.GetParameters().Length > 1);

    private static bool IsHook(MethodInfo method) => s_hooks.Any(name => method.Name == name || method.Name == $"{name}Async")
        || ForeignMarks.Has(method, "WolverineBefore", "WolverineAfter", "WolverineFinally", "WolverineOnException", "Before", "After");

    private void AddHook(MethodInfo method)
    {
        var validation = Validations.IsValidation(method) ? Validations.Bind(method, handler) : null;
        var name = $"{_declarer.Name}.{method.Name}";
        if (validation is not null && Validations.MayGetNull(method, handler) is { } parameter)
            report($"The parameter '{parameter.Name}' of {name} is not nullable, but that of {Name} is. Make it nullable too.");
        else if (validation is not null)
            Add(validation, name, isFirst: false);
        else if (Concerns(method))
            report($"Wolverine would call {name} for {Name}, but Daybook does not. Only a synchronous, static Validate or Before is " +
                "called, with arguments of the handler; it returns a Decision, ProblemDetails, messages or nothing. Load data with " +
                "IPrepare, and do later work in a reaction. If the method is a helper, rename it, or make it private and call it.");
    }

    private void Add(Validation validation, string member, bool isFirst)
    {
        binding.Validations = isFirst ? [validation, .. binding.Validations] : [.. binding.Validations, validation];
        binding.ValidatedBy = [.. binding.ValidatedBy, member];
    }

    /// <summary>False for a method that belongs to another handler of the class, or to none.</summary>
    private bool Concerns(MethodInfo method)
    {
        var taken = Array.ConvertAll(method.GetParameters(), parameter => parameter.ParameterType);
        if (taken.Contains(binding.CommandType))
            return true;
        var isOfAnother = HandlersOf(_declarer).Any(other => taken.Contains(other.GetParameters()[0].ParameterType)
            || (Validations.IsValidation(method) && Validations.Bind(method, other) is not null));
        var isOfValue = !method.IsStatic
            && (_declarer == binding.CommandType || binding.Aggregates.Any(each => each.StateType == _declarer));
        return !isOfValue && !isOfAnother && (binding.ReturnsEvents || binding.Aggregates.Any(each => taken.Contains(each.StateType)));
    }

    /// <summary>Finds a validation that is not public, or whose name is misspelled.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private void CheckUncalled()
    {
        var suspects = StoredMembers.Hierarchy(_declarer).SelectMany(type => type.GetMethods(CodeDigest.Declared))
            .Where(method => method.Name is "Validate" or "Before" or "ValidateAsync" or "BeforeAsync" ? !method.IsPublic
                : method.IsStatic && Spelling.AreSimilar(method.Name, "Validate"));
        foreach (var method in suspects.Where(each => Concerns(each) || (each.IsStatic && Validations.Bind(each, handler) is not null)))
        {
            if (!Callers.Exist(method, _declarer))
                report($"{_declarer.Name}.{method.Name} is never called, so it does not check the command. Make it a public static " +
                    "method named Validate, call it from the handler, or remove it.");
        }
    }

    private void CheckMarks()
    {
        foreach (var mark in Marks)
        {
            var hasArguments = mark.NamedArguments.Count > 0 || mark.ConstructorArguments.Any(argument => argument.Value is not null);
            if (hasArguments || !s_harmless.Contains(ForeignMarks.NameOf(mark)))
                report($"[{ForeignMarks.NameOf(mark)}] has no effect on {Name}. Remove it. Name a key with [KeyedBy], mark an optional " +
                    "state as nullable, and put middleware into a behavior.");
        }
        foreach (var marked in _properties.Where(each => ForeignMarks.Has(each, "Identity") && !binding.KeyProperties.Contains(each.Name)))
            report($"[Identity] on {binding.CommandType.Name}.{marked.Name} has no effect. Name that property with [KeyedBy] in {Name}.");
    }

    private bool IsKeyedByName(ParameterInfo parameter) =>
        !parameter.IsDefined(typeof(KeyedByAttribute)) && !parameter.IsDefined(typeof(FixedKeyAttribute))
        && !parameter.IsDefined(typeof(PreparedAttribute)) && AggregateOf(parameter) is not null;

    private void CheckKey(ParameterInfo parameter)
    {
        var isOnlyOne = handler.GetParameters().Count(other => other.ParameterType == parameter.ParameterType) == 1;
        string[] names = [parameter.Name!, $"{parameter.Name}Id", .. isOnlyOne ? [$"{parameter.ParameterType.Name}Id"] : (string[])[]];
        var candidates = names.Select(PropertyOf).OfType<PropertyInfo>().Select(property => property.Name).Distinct().ToArray();
        if (candidates is [var first, _, ..])
            report($"The key of the parameter '{parameter.Name}' of {Name} could be '{string.Join("' or '", candidates)}'. " +
                $"Choose one with [KeyedBy]. Earlier releases chose '{first}'.");
    }

    /// <summary>Wolverine compares the versions for a handler. Any other handler may mean something else by the name.</summary>
    private void AddVersionCheck()
    {
        if (PropertyOf("Version") is not { } expected || binding.KeyProperties.Contains(expected.Name))
            return;
        var number = Nullable.GetUnderlyingType(expected.PropertyType) ?? expected.PropertyType;
        var first = Array.Find(handler.GetParameters(), parameter => AggregateOf(parameter) is not null);
        if (first is null || (number != typeof(int) && number != typeof(long)))
            return;
        if (AggregateOf(first)!.Conventions.Version is { } actual)
            Add(Validations.OfVersion(expected, first.Position - 1, actual), $"{binding.CommandType.Name}.{expected.Name}", isFirst: true);
        else if (binding.ReturnsEvents || Marks.Any())
            report($"{binding.CommandType.Name}.Version is not compared with the version of the stream. If it should be, " +
                $"give {first.ParameterType.Name} a property Version. Otherwise rename it.");
    }

    private AggregateModel? AggregateOf(ParameterInfo parameter) =>
        parameter.Position == 0 ? null : binding.Aggregates.FirstOrDefault(aggregate => aggregate.StateType == parameter.ParameterType);

    private PropertyInfo? PropertyOf(string name) =>
        Array.Find(_properties, property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
