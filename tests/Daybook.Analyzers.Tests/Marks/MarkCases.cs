using System.Reflection;

namespace Daybook.Analyzers.Tests.Marks;

/// <summary>Combines every public attribute of Daybook with the declarations in which C# allows it.</summary>
internal static class MarkCases
{
    /// <summary>For each attribute, its arguments and the uses of a type in which it takes effect.</summary>
    private static readonly Dictionary<string, (string Arguments, Use[] Homes)> s_known = new()
    {
        ["PersonalData"] = ("", [Use.Event, Use.Result]),
        ["DataSubject"] = ("\"person#\"", [Use.Event]),
        ["Tag"] = ("\"peer#\"", [Use.Event]),
        ["DerivedValue"] = ("", [Use.Event, Use.State]),
        ["Unique"] = ("", [Use.State]),
        ["EventType"] = ("\"marked#\"", [Use.Event]),
        ["Aggregate"] = ("\"marked#\"", [Use.State]),
        ["HarmlessChange"] = ("\"00000001\", \"00000002\"", [Use.State]),
        ["InternalCommand"] = ("", [Use.Command]),
        ["KeyedBy"] = ("\"Value\"", []),
        ["FixedKey"] = ("\"fixed\"", []),
        ["Prepared"] = ("", []),
        ["Projection"] = ("\"p#\"", []),
        ["Reaction"] = ("\"r#\"", []),
        ["Authorizes"] = ("", []),
        ["ReceivesEngineEvents"] = ("", []),
        ["BookModel"] = ("", []),
        ["DaybookHandler"] = ("", Enum.GetValues<Use>()),
        ["DaybookEdition"] = ("1", Enum.GetValues<Use>()),
    };

    public static IEnumerable<Type> Attributes => new[] { typeof(Decision).Assembly, typeof(Book).Assembly }
        .SelectMany(assembly => assembly.GetExportedTypes()).Where(type => type.IsSubclassOf(typeof(Attribute)))
        .Where(type => type.GetCustomAttribute<AttributeUsageAttribute>()!.ValidOn != AttributeTargets.Assembly); // it has only one place

    /// <exception cref="KeyNotFoundException">An attribute is new. Add it above, and to MarkRules.</exception>
    public static MarkCase[] All() => [.. Attributes.SelectMany(Of).Select((each, i) => each with { Number = 1000 + i })];

    private static IEnumerable<MarkCase> Of(Type attribute)
    {
        var name = attribute.Name[..^"Attribute".Length];
        var (usage, (arguments, homes)) = (attribute.GetCustomAttribute<AttributeUsageAttribute>()!, s_known[name]);
        // Another target, such as a field, needs more declarations.
        Assert.Equal(default, usage.ValidOn & ~(AttributeTargets.Property | AttributeTargets.Parameter | AttributeTargets.Class
            | AttributeTargets.Struct | (name == "ReceivesEngineEvents" ? AttributeTargets.Method : 0) // any method may be a selector
            | (name == "DaybookEdition" ? AttributeTargets.Assembly : 0)
            | (name == "DaybookHandler" ? AttributeTargets.Method | AttributeTargets.Assembly : 0)));
        var basic = new MarkCase(name, $"{name}({arguments})", Declaration.Unmarked, Use.Event, IsEffective: false);
        return
        [
            .. usage.ValidOn.HasFlag(AttributeTargets.Property) ? OnMembers(basic, homes) : [],
            .. usage.ValidOn.HasFlag(AttributeTargets.Parameter) ? OnParameters(basic, homes) : [],
            .. usage.ValidOn.HasFlag(AttributeTargets.Class) ? OnTypes(basic, homes, usage.Inherited) : [],
        ];
    }

    private static IEnumerable<MarkCase> OnMembers(MarkCase basic, Use[] homes)
    {
        if (basic.Attribute == "DerivedValue") // it is not valid on parameters, and has the same effect in every type
        {
            return [.. homes.Select(use => basic with { Declaration = Declaration.Derived, Use = use, IsEffective = true }),
                basic with { Declaration = Declaration.Unusable.Single(each => each.Name == "static") }];
        }
        Declaration[] usable = [.. Declaration.Usable, .. basic.Attribute == "PersonalData" ? Declaration.Personal
            : basic.Attribute == "Unique" ? [Declaration.Variant] : (Declaration[])[]];
        return
        [
            .. from use in homes
               from declaration in usable
               where use != Use.State || declaration.Name != "struct" // a state is a class
               select basic with { Declaration = declaration, Use = use, IsEffective = true },
            .. Declaration.Unusable.Select(declaration => basic with { Declaration = declaration, Use = homes[0] }),
        ];
    }

    private static IEnumerable<MarkCase> OnParameters(MarkCase basic, Use[] homes)
    {
        Use[] foreign = basic.Attribute is "PersonalData" or "DataSubject" ? [Use.State] : [.. Enum.GetValues<Use>().Except(homes)];
        return
        [
            .. foreign.Select(use => basic with { Declaration = Declaration.Abstract, Use = use }),
            basic with { Parameters = "[@M] C# c, S#? id" },
            basic.Attribute == "Prepared" ? basic with { Parameters = "C# c, S#? id, [@M] P# p", IsEffective = true }
                : basic with { Parameters = "C# c, [@M] S#? id", IsEffective = homes.Length == 0 },
            .. basic.Attribute == "FixedKey" ? [] : (MarkCase[])[basic with { Parameters = "C# c, S#? id, [@M] CommandContext context" }],
        ];
    }

    private static IEnumerable<MarkCase> OnTypes(MarkCase basic, Use[] homes, bool isInherited) =>
        from use in Enum.GetValues<Use>()
        from declaration in new[] { Declaration.OnType, Declaration.OnBase }
        let isEffective = homes.Contains(use) && (isInherited || declaration == Declaration.OnType)
        where (basic.Attribute, declaration == Declaration.OnType) is not ("EventType", true) || isEffective // it makes any type an event
        select basic with
        {
            Mark = basic.Attribute == "Tag" ? "Tag(\"peer#\", \"Value\")" : basic.Mark,
            Declaration = declaration,
            Use = use,
            IsEffective = isEffective,
        };
}
