using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Daybook;

/// <summary>Whether types can be examined at run time. A trimmed program lacks the members that only reflection would find, so it relies on
/// the source generator.</summary>
internal static class TypeReflection
{
    /// <summary>The warning at what examines types, for programs that are trimmed or compiled ahead of time.</summary>
    public const string Needed =
        "Handlers, states and events are found by reflection, which does not work in a trimmed program. Register them with " +
        "AddModel<TModel> and a class marked with [BookModel].";

    /// <summary>False in programs that are trimmed or compiled ahead of time. It follows the SDK's switch for reflection in
    /// System.Text.Json.</summary>
    [FeatureGuard(typeof(RequiresUnreferencedCodeAttribute))]
    [FeatureGuard(typeof(RequiresDynamicCodeAttribute))]
    [UnconditionalSuppressMessage("Trimming", "IL4000",
        Justification = "The SDK sets the switch to false in every program that lacks members or dynamic code.")]
    public static bool IsSupported => JsonSerializer.IsReflectionEnabledByDefault;

    /// <summary>The refusal of a type that the source generator has not examined, in a program without reflection.</summary>
    public static DaybookException Missing(Type type) => new(ErrorCode.InvalidArgument,
        $"The source generator has not examined '{type}', and this program runs without reflection. Mark a class with [BookModel] in the " +
        "project that defines the type, and register it with AddModel<TModel>.");
}
