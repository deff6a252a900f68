namespace Daybook.Releases.Features;

[EventType("enrolled.v1")]
public sealed record Enrolled([Tag] string Course, [Tag] string Student);

[EventType("login-chosen.v1")]
public sealed record LoginChosen(string Login);

[EventType("registered.v1")]
public sealed record Registered([PersonalData] string? Name, [PersonalData(Replacement = "(erased)")] string Email);

public sealed record Course(int Students)
{
    public static Course Create(Enrolled e) => new(1);

    public Course Apply(Enrolled e) => new(Students + 1);
}

public sealed record Student(int Courses)
{
    public static Student Create(Enrolled e) => new(1);

    public Student Apply(Enrolled e) => new(Courses + 1);
}

public sealed record Member([Unique("login-taken")] string? Login)
{
    public static Member Create(LoginChosen e) => new(e.Login);

    public Member Apply(LoginChosen e) => this with { Login = e.Login };
}

public sealed record Person(string? Name, string Email)
{
    public static Person Create(Registered e) => new(e.Name, e.Email);

    public Person Apply(Registered e) => this with { Name = e.Name, Email = e.Email };
}

public sealed record Enroll(string Course, string Student);

public sealed record ChooseLogin(string Member, string Login);

public sealed record Register(string Person, [PersonalData] string? Name, [PersonalData] string Email);

public static class SchoolHandlers
{
    /// <summary>Returns the student's place in the course.</summary>
    public static Decision<int> Handle(Enroll command, Course? course, Student? student) =>
        Decision.Emit(new Enrolled(command.Course, command.Student)).Return((course?.Students ?? 0) + 1);

    public static Decision Handle(ChooseLogin command, Member? member) => Decision.Emit(new LoginChosen(command.Login));

    public static Decision Handle(Register command, Person? person) => Decision.Emit(new Registered(command.Name, command.Email));
}
