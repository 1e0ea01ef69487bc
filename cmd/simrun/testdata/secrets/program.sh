# A program that prints each secret that it has, and fails.
echo "the program got $*"
echo "the program cannot log in to $DB with $DB_PASSWORD" >&2
exit 1
